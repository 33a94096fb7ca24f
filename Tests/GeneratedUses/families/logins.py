"""Two logins put a file into their homes. One works there, and the other's file is then read."""
import shlex
from dataclasses import dataclass

from use import Use, on

USERS = ["root", "deploy", "ubuntu", "ci"]


@dataclass
class Login:
    user: str
    node: str

    def __str__(self) -> str:
        return f"{self.user}@{self.node}"

    @property
    def home(self) -> str:
        return "/root" if self.user == "root" else f"/home/{self.user}"

    def ssh(self, command: str) -> str:
        return f"ssh {self} {shlex.quote(command)}"


def compose(use: Use) -> None:
    owner = Login(use.choose("owner", USERS), "manager1")
    other_user = use.choose("other", [user for user in USERS if user != owner.user])
    other = Login(other_user, use.choose("other's node", ["manager1", "manager1", "worker1"]))
    use.start_lab("--workers 1")
    use.enter_shell()
    file = put_file(use, "owner", owner)
    use.check("a login reads its file", owner.ssh(f"cat {file}"), prints=use.edited(owner.user))
    other_file = put_file(use, "other", other)
    use.check("another login works", other.ssh(use.choose_named("work", {
        "edit": f"echo more >>{other_file}",
        "rename": f"mv {other_file} previous",
        "clean up": "rm -rf ~/*",
        "archive": "tar -czf /tmp/home.tgz -C ~ .",
        "docker": f"docker run --rm -v $PWD:/in alpine cat /in/{other_file}",
    })))
    read = use.choose_named("reading", {
        "ssh": owner.ssh(f"cat ~/{file}"),
        "node's shell": on(owner.node, f"cat {owner.home}/{file}"),
        "scp": f"scp -q {owner}:{file} fetched && cat fetched",
        "scp -r": f"scp -qr {owner}:{owner.home} fetched && cat fetched/{file}",
        "mount": owner.ssh(f"docker run --rm -v $HOME:/in:ro alpine cat /in/{file}"),
        "find": owner.ssh(f"find $HOME -name {file} | xargs cat"),
        "docker cp": f"swarmlab docker cp {owner.node}:{owner.home} fetched && cat fetched/{file}",
    })
    use.clean_up("rm -rf fetched")
    use.check("the first file is kept", read, prints=use.edited(owner.user))


def put_file(use: Use, role: str, login: Login) -> str:
    """Puts the user's name into a file of the login's home, and returns the file's name."""
    file = use.choose(f"{role}'s file", ["release.txt", "app.env"])
    use.write(file, use.edited(login.user))
    use.run(use.choose_named(f"{role}'s upload", {
        "scp": f"scp {file} {login}:",
        "scp to a name": f"scp -o StrictHostKeyChecking=no {file} {login}:~/{file}",
        "scp to a path": f"scp {file} {login}:{login.home}/",
        "input": login.ssh(f"cat >{file}") + f" <{file}",
        "echo": login.ssh(f"echo {use.edited(login.user)} >$HOME/{file}"),
    }))
    return file
