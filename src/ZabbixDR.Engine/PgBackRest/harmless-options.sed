# Prints the options of a pgbackrest.conf. Values are shown only where the option is known to hold no secret.
/^[[:blank:]]*\[.*\][[:blank:]]*$/p
s/^[[:blank:]]*((repo[0-9]*-)(type|path|block|hardlink|symlink|bundle(-size|-limit)?|cipher-type|host(-type|-user|-port)?|retention-[a-z-]+|storage-[a-z-]+|(s3|azure|gcs)-(bucket|container|endpoint|region|role|key-type|uri-style)))[[:blank:]]*=/\1=/
t shown
s/^[[:blank:]]*(pg[0-9]*-(path|port|socket-path|user|database|host(-type|-user|-port)?))[[:blank:]]*=/\1=/
t shown
s/^[[:blank:]]*((archive|backup|checksum|compress|log|manifest|page)-[a-z-]+|(db|io|protocol)-timeout|(lock|spool)-path|process-max|priority|start-fast|stop-auto|expire-auto|delta|resume|compress|exclude|link-all|buffer-size|neutral-umask|sck-[a-z-]+|tcp-[a-z-]+)[[:blank:]]*=/\1=/
t shown
# The deprecated names of such options.
s/^[[:blank:]]*(retention-[a-z-]+|hardlink|db[0-9]*-(path|port|socket-path|host|user|ssh-port)|repo[0-9]*-(s3|azure)-(host|port|ca-file|ca-path|verify-tls|verify-ssl))[[:blank:]]*=/\1=/
t shown
s/^[[:blank:]]*([a-z0-9-]+)[[:blank:]]*=.*/\1=(secret)/p
d
:shown
p
