"""The terminals, and the text of a lab beside them."""

import pathlib
import re

from playwright.sync_api import expect
from stage import MARKUP, ROOT, Stage


class Desk(Stage):
    """What a student does at the desk."""

    @property
    def field(self):
        return self.page.locator(".desk-line textarea").last

    def sit_down(self, **options):
        self.up("--workers", "1", "--speed", "5")
        self.open(**options)
        self.click("Terminals")
        self.prompts()

    def type(self, line, key="Enter"):
        self.field.fill(line)
        self.field.press(key)

    def lines(self, pattern):
        return self.page.locator(".desk-lines div").filter(has_text=re.compile(f"^{pattern}"))

    def prints(self, pattern):
        expect(self.lines(pattern).first).to_be_attached()

    def prompts(self, text="]# "):
        self.shows(".desk-prompt", text)

    def interrupt(self):
        self.field.press("Control+c")
        self.prompts()

    def finish(self, block):
        block.get_by_role("button").first.click()
        expect(block.locator(".desk-state").first).not_to_have_text("Running…")
        return block.locator(".desk-state").first.inner_text()


class Terminals(Desk):
    def test_a_command_draws_progress_and_is_recalled_and_completed(self):
        self.sit_down()
        self.type("docker service create --name web --replicas 2 nginx:alpine")
        self.prints("verify: Service .* converged")
        expect(self.lines("overall progress")).to_have_text(["overall progress: 2 out of 2 tasks"])
        self.prints(r"2/2: running +\[=+>\]")
        self.prompts()
        self.type("draft", "ArrowUp")
        expect(self.field).to_have_value(re.compile("^docker service create"))
        self.field.press("ArrowDown")
        expect(self.field).to_have_value("draft")
        for begun, rest in [
                ("swarml", "ab "), ("docker serv", "ice "), ("docker service ps w", "eb "), ("cat /et", "c/"),
                ("docker node update --av", "ailability "), ("true; docker node rm w", "orker1 "),
                ("docker compose do", "wn "), ("swarmlab chaos pow", "er-cut ")]:
            self.type(begun, "Tab")
            expect(self.field).to_have_value(begun + rest)
        self.type("docker service l", "Tab")
        self.shows(".desk-choices", "logs ls")
        self.assert_accessible()
        self.type("", "Tab")
        expect(self.field).not_to_be_focused()

    def test_the_boards_buttons_type_their_commands(self):
        self.sit_down()
        self.type("swarmlab help chaos")
        self.prints(" *unblock-port NODES PORT")
        self.click("Start a web service")
        self.prints("verify: Service .* converged")
        self.page.locator("#truth [data-task='web.1']").click()
        self.click("Logs")
        self.prints("web.1.* ready for start up")
        self.click("worker1")
        self.click("Drain")
        self.shows("#truth [data-place=worker1]", re.compile("drain.*shutdown"))

    def test_output_comes_at_once_and_control_c_ends_it(self):
        self.sit_down()
        for command, line in [
                ("ping worker1 | grep from", "64 bytes from"), ("yes", "y$"),
                ("docker run -d --name box alpine sh -c 'echo tick; sleep 1d'; docker logs -f box", "tick")]:
            self.type(command)
            self.prints(line)
            self.interrupt()
        self.assertLess(self.page.locator(".desk-lines div").count(), 2001)
        self.type("echo 'services: {web: {image: nginx}}' >compose.yml; docker compose up")
        self.prints("web-1 .* ready for start up")
        self.interrupt()
        self.prints(".*web-1 +Stopped")
        self.type("trap '' INT; echo deaf; sleep 1d")
        self.prints("deaf")
        for _ in range(2):
            self.field.press("Control+c")
        self.prompts()

    def test_programs_read_what_is_typed(self):
        self.sit_down()
        self.type("A=kept; docker run -d --name box --hostname inside alpine sleep 1d; docker exec -it box sh")
        self.prompts("/ #")
        self.type("hostname")
        self.prints("inside$")
        self.field.press("Control+d")
        self.prompts()
        self.type("echo reading; cat >note")
        self.prints("reading")
        self.type("안녕")
        self.field.press("Control+d")
        self.prompts()
        self.page.reload()
        self.click("Terminals")
        self.type("for word in $(cat note); do")
        self.prompts(">")
        self.type("echo $A $word; done")
        self.prints("kept 안녕")

    def test_the_prompt_outlives_a_paused_clock_a_dead_node_and_a_stop(self):
        self.sit_down(viewport={"width": 390, "height": 800}, has_touch=True, color_scheme="dark")
        self.type("swarmlab clock pause; docker service create nginx")
        self.shows(".desk-notice", "The clock is paused")
        self.click("^C interrupt")
        self.prompts()
        self.type("swarmlab clock resume; swarmlab chaos kill manager1; docker ps")
        self.prints("Cannot connect to the Docker daemon")
        self.shows(".desk-notice", "manager1 is down")
        self.assert_accessible()
        self.assertEqual(self.page.evaluate("document.documentElement.scrollWidth"), 390)
        self.lab.verb("stop")
        self.shows(".desk-notice", "does not answer")
        self.lab.resume()
        expect(self.page.locator(".desk-notice")).not_to_contain_text("does not answer")
        self.type("swarmlab chaos restart manager1; swarmlab wait 5s; docker ps")
        self.prints("CONTAINER ID")


class Lessons(Desk):
    def open_lesson(self, file):
        self.click("Lessons")
        expect(self.page.locator("#lessons")).to_be_visible()
        self.page.set_input_files("#lessons input", file)

    def test_a_lesson_goes_on_from_where_goto_has_left_it(self):
        self.up("--lab", str(ROOT / "labs/004-deploy-a-stack.lab.md"), "--speed", "20")
        blocks = self.open().locator(".desk-book > .desk-block")
        for number in range(3):
            self.assertEqual(self.finish(blocks.nth(number)), "✓ Done")
        self.page.get_by_role("tab", name="manager2").click()
        self.prints("This node joined a swarm as a manager")
        self.assertNotIn("swarm init", self.lab.verb("lab", "goto", "Your turn"))
        for exercise in self.page.locator(".desk-exercise").all():
            self.assertEqual(self.finish(exercise), "Not yet")
            expect(exercise.locator(".desk-remarks p").first).to_be_visible()
            exercise.get_by_text("Solution").click()
            self.finish(exercise.locator(".desk-block"))
            self.advance("30s")
            self.assertEqual(self.finish(exercise), "✓ Done")
        self.assert_accessible()

    def test_a_strangers_file_and_log_lines_stay_text(self):
        self.sit_down()
        file = pathlib.Path(self.lab.root, "a.lab.md")
        file.write_text("```console\n$ true\n")
        self.open_lesson(file)
        self.shows(".desk-notice", "a.lab.md:1: the fence is never closed")
        file.write_text("\r\n".join([
            f"# {MARKUP}", "nodes: 2", "",
            "- [bad](javascript:alert(1)) ![picture](http://127.0.0.1:9/a.png) [good](https://docs.example/)",
            "", ">" * 5000, "```note", "for the teacher", "```",
            "```console", f"$ docker run alpine printf '\\033]0;title\\007\\033[999999999B%s\\n' '{MARKUP}'", "```",
            f"```check {MARKUP}", "$ false", f"else: {MARKUP}", "```"]), encoding="utf-16")
        self.open_lesson(file)
        self.shows(".desk-book h2", MARKUP)
        self.shows(".desk-misfit", "This file begins with node1, node2")
        self.page.locator(".desk-block pre").click()
        self.prints("<.script><!--<img")
        self.finish(self.page.locator(".desk-exercise"))
        self.shows(".desk-exercise .desk-remarks", MARKUP)
        expect(self.page.locator("#desk a, #desk img, #planted")).to_have_text(["good"])
        self.assertNotIn("for the teacher", self.page.content())
