package lab

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// The lab's S3 server, which outlives Rebuild. Its key is good for nothing outside the lab's network.
const (
	S3URL    = "http://" + layout.HostAddress + ":8333"
	S3Bucket = "backups"
	S3Key    = "lab"
)

// ServeS3 starts SeaweedFS with an empty bucket, and returns how to stop it.
func (l *Lab) ServeS3(ctx context.Context, artifact string) (stop func(context.Context) error, _ error) {
	rec, err := l.open()
	dir := filepath.Join(l.dir, "s3")
	if err := errors.Join(err, os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, err
	}
	id, err := l.start(rec, "s3", "env", "AWS_ACCESS_KEY_ID="+S3Key, "AWS_SECRET_ACCESS_KEY="+S3Key, filepath.Join(artifact, "weed"), "-logtostderr",
		"server", "-s3", "-ip="+layout.HostAddress, "-dir="+dir, "-master.volumeSizeLimitMB=256", "-volume.max=32", "-volume.preStopSeconds=0", "-master.telemetry=false")
	if err != nil {
		return nil, err
	}
	filer := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: l.namespace.Dial}}
	return func(ctx context.Context) error { return l.table.Stop(ctx, id, stopGrace) },
		l.Waiter().Eventually(ctx, "the bucket exists", func(context.Context) (string, error) {
			if !l.table.Running(id) {
				return "", fmt.Errorf("the S3 server has ended; see s3.log in %s", l.LogDir())
			}
			answer, refusal := filer.Post("http://"+layout.HostAddress+":8888/buckets/"+S3Bucket+"/", "", nil)
			if refusal != nil {
				return fmt.Sprint(refusal), nil
			}
			if answer.Body.Close(); answer.StatusCode != http.StatusCreated {
				return answer.Status, nil
			}
			return "", nil
		})
}
