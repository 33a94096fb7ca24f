FROM busybox
ARG VERSION=1
COPY site /www
RUN echo "$VERSION" >/www/version && echo '2^70' | bc >/www/computed
STOPSIGNAL KILL
EXPOSE 8000
CMD ["httpd", "-f", "-p", "8000", "-h", "/www"]
