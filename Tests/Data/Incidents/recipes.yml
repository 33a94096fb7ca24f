# A teacher's recipe that creates the API anew from its image and its health check.
- name: api-recreated
  cause: no-shared-network
  roles: [app]
  claims: [<front>]
  break: |
    [root@<manager> ~]# docker service rm <service>
    [root@<manager> ~]# docker service create -d --name <service> --replicas 3 --health-cmd '<health>' <health-timing> <image>
  repair: |
    [root@<manager> ~]# docker service update -d --network-add <net> <service>
  look: |
    [root@<manager> ~]# docker service inspect --pretty <service>
  hint: Which networks does it have?
  story: A colleague created <service> again, and forgot its network.
