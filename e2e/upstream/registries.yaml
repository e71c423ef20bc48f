# Where the suite finds its images in the lab, which builds stand-ins for them.
promoterE2eRegistry: distort.local
gcRegistry: distort.local
