// Stores the body of each request under its path, in one transaction. A failed commit gives the status 500.
package main

import (
	"io"
	"log"
	"net/http"

	"github.com/boltdb/bolt"
)

func main() {
	db, err := bolt.Open("kv.db", 0o600, nil)
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("/", func(response http.ResponseWriter, request *http.Request) {
		// net/http would hide the panic.
		defer func() {
			if cause := recover(); cause != nil {
				log.Fatalf("panic: %v", cause)
			}
		}()
		value, err := io.ReadAll(request.Body)
		if err == nil {
			err = put(db, []byte(request.URL.Path), value)
		}
		if err != nil {
			http.Error(response, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func put(db *bolt.DB, key, value []byte) error {
	return db.Update(func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucketIfNotExists([]byte("kv"))
		if err != nil {
			return err
		}
		return bucket.Put(key, value)
	})
}
