"""The dashboard and the report, as a teacher uses them."""

import http.client
import json
import pathlib
import re
import shlex
import urllib.parse

from stage import MARKUP, Stage, expect


class Failures(Stage):
    def setUp(self):
        self.up()
        self.serve_web()
        self.lab.verb("clock", "pause")
        self.open()

    def lasting(self):
        return self.lab.verb("chaos", "ls")

    def test_a_killed_leader_shows_failed_requests_an_election_and_a_task_that_moves(self):
        self.shows("#standing", "manager1 is the leader")
        with self.page.expect_request("**/run"):
            self.click("Send requests to web")
        self.choose("Actions for manager1", "Kill")
        self.shows("#command", "swarmlab chaos --name own kill manager1")
        self.shows("#standing", "No working leader")
        self.shows("#services", "5/6 running")
        with self.page.expect_response("**/clock/advance"):
            self.choose("More time controls", "Advance 10 seconds")
        self.shows("#networks", re.compile(r"outside → web: \d+ answered, \d+ unanswered"))
        self.advance("3m")
        self.shows("#standing", re.compile("manager[23] is the leader"))
        self.shows("#services", "6/6 running")

        slot = self.page.locator("#truth .dead .past").get_attribute("data-task")
        self.page.locator(f"#truth .running[data-task='{slot}']").click()
        self.shows("#why", re.compile("is killed.*asks for votes.*wins the.*marks manager1 Down.*places.*runs on"))

        self.click("Stop requests to web")
        self.choose("Actions for manager1", "Restart")
        expect(self.page.locator("#truth .dead")).to_have_count(0)
        self.advance("2m")
        expect(self.page.locator("#truth .bad")).to_have_count(0)
        expect(self.page.locator("#services")).not_to_contain_text("answered")
        self.assertIn("inputs replayed", self.lab.verb("replay"))

    def test_a_fault_between_services_is_drawn_between_their_tasks(self):
        self.lab.verb("clock", "resume")
        self.docker("service", "create", "--detach", "--name", "db", "redis")
        self.lab.verb("chaos", "block", "web", "db")
        self.advance("30s")
        expect(self.page.locator("#service-faults path")).to_have_count(6)
        expect(self.page.locator("#services p.bad")).to_have_text(["⚠ block web db"] * 2)
        expect(self.page.locator("#networks")).not_to_contain_text("Cut by")
        self.click("Heal all")
        expect(self.page.locator("#service-faults path")).to_have_count(0)

    def test_events_are_shown_in_korean_with_their_arguments(self):
        self.click("한국어")
        self.shows("#why", re.compile("web 서비스가 생성됩니다: .*태스크 \\d+개"))

    def test_the_page_explains_a_dead_node_and_continues_from_before_its_death(self):
        self.advance("10s")
        with self.page.expect_response("**/chaos"):
            self.choose("Actions for worker1", "Kill")
        self.advance("1m")
        self.shows("#why", "marks worker1 Down")
        self.click("What is wrong?")
        self.shows("#explanation", re.compile("worker1 is switched off.*1 thing is wrong", re.DOTALL))
        self.shows("#explanation", "As of ")
        self.click("Close the diagnosis")
        self.shows("#explanation", "What is wrong?")
        self.page.get_by_role("button", name="worker1", exact=True).click()
        self.click("What would help?")
        self.shows("#explanation", re.compile("worker1 is switched off.*swarmlab chaos restart worker1", re.DOTALL))
        scrub = self.page.locator("#scrub")
        scrub.evaluate("own => { own.value = own.max - 65000; own.dispatchEvent(new Event('input')); }")
        self.click("Continue from here")
        self.shows("#rewind", "Undo rewind")
        self.assertNotIn("worker1", self.lasting())
        expect(self.page.locator("#truth .dead")).to_have_count(0)
        self.click("Undo rewind")
        self.shows("#truth [data-place=worker1]", "down")
        self.assertIn("kill worker1", self.lasting())

    def test_a_drawn_line_partitions_and_a_cut_off_manager_believes_the_past(self):
        self.click("Partition…")
        self.shows("#faults", "Draw a line")
        top, bottom = (self.page.locator(f"[data-place={name}]").bounding_box() for name in ("manager2", "worker2"))
        self.page.mouse.move(top["x"] - 5, top["y"] + 5)
        self.page.mouse.down()
        self.page.mouse.move(bottom["x"] - 5, bottom["y"] + 50, steps=4)
        self.page.mouse.up()
        self.shows("#networks", "Cut by partition manager1 worker1 | manager2 manager3 worker2 worker3")
        expect(self.page.locator("#truth [data-side=A] h3")).to_have_text(["manager1", "worker1"])
        shown = shlex.split(self.page.locator("#command code").inner_text())
        self.advance("3m")
        self.page.get_by_label("As seen by").select_option("manager1")
        self.shows("#belief", "It knows of no leader")
        self.shows("#belief [data-place=worker1]", "ready")
        self.shows("#truth [data-place=worker1]", re.compile("down.*to stop"))
        self.click("Heal all")
        self.shows("#why", "The partition is healed")
        self.advance("3m")
        self.shows("#belief", "No manager has a newer store")
        self.lab.verb(*shown[1:])
        self.assertIn("partition manager1 worker1 |", self.lasting())

    def test_the_keyboard_partitions_and_scrubs_and_keeps_its_place(self):
        for name in ("Partition…", "worker2", "Split the network"):
            self.page.get_by_role("button", name=name, exact=True).press("Enter")
        self.shows("#truth [data-side=A]", "worker2")
        node = self.page.get_by_role("button", name="worker2", exact=True)
        node.press("Enter")
        expect(self.page.locator("#why")).to_be_focused()
        self.advance("30s")
        self.shows("#why", "marks worker2 Down")
        self.page.keyboard.press("Escape")
        expect(node).to_be_focused()
        self.page.get_by_label("Time shown").press("Home")
        self.shows("#standing", "the past")
        self.shows("#services", "None yet")
        self.click("Now")
        self.shows("#services", "web")

    def test_the_menu_delays_a_link_and_a_disk(self):
        for node, item in [("worker1", "Delay link"), ("manager2", "Delay disk")]:
            self.page.get_by_role("button", name=f"Actions for {node}").click()
            self.page.get_by_role("menuitem", name=item).click()
            self.shows(f"#truth [data-place={node}]", "slow")

    def test_a_menu_survives_a_redraw_and_works_with_the_keyboard(self):
        button = self.page.get_by_role("button", name="Actions for worker1")
        button.click()
        self.lab.verb("chaos", "kill", "worker2")
        self.shows("#why", "worker2 is killed")
        expect(self.page.get_by_role("menu")).to_be_visible()
        button.click()
        expect(self.page.get_by_role("menu")).to_be_hidden()
        for key in ("Enter", "Escape", "Enter", "ArrowDown", "ArrowDown", "Enter"):
            self.page.keyboard.press(key)
        self.shows("#truth [data-place=worker1]", "cut off")
        expect(button).to_be_focused()

    def test_labels_and_events_follow_the_language_across_a_reload(self):
        for fault in (["kill", "leader"], ["partition", "worker1 | manager2 manager3"], ["heal", "all"]):
            self.lab.verb("chaos", *fault)
            self.advance("1m")
        self.lab.verb("clock", "resume")
        self.docker(*"service update -d --env-add A=1 web".split(), node="manager2")
        self.advance("2m")
        self.click("한국어")
        self.shows("#why", "업데이트 작업이 끝났습니다")
        expect(self.page.locator("#why li").filter(has_not_text=re.compile("[가-힣]"))).to_have_count(0)
        self.page.reload()
        self.shows("#services", "6/6 실행 중")
        self.click("English")
        self.shows("#toolbar", "As seen by")

    def test_a_step_goes_to_the_next_thing_that_happens(self):
        self.click("Step")
        self.shows("#command", "No event is due")
        self.choose("Actions for worker1", "Cut")
        self.shows("#why", "is disconnected from the network")
        self.click("Step")
        self.shows("#why li:first-child", "marks worker1 Down")
        self.page.get_by_label("Speed").select_option("5")
        self.click("Resume")
        self.shows("#why", "makes a new web.")
        self.assertEqual(json.loads(self.lab.verb("clock", "--json"))["speed"], 5)

    def test_the_page_outlives_all_managers_and_the_lab_itself(self):
        self.lab.verb("chaos", "kill", "managers")
        self.shows("#standing", "No quorum")
        self.assertNotIn(self.address.split("/")[3], self.page.url)
        self.page.reload()
        self.shows("#services", "3/6 running")
        self.lab.verb("stop")
        self.shows("#notice", "does not answer")
        self.lab.verb("up")
        self.shows("#why", "begins with the lab's last start")
        self.click("Heal all")
        expect(self.page.locator("#truth .dead")).to_have_count(0)
        self.advance("2m")
        self.shows("#services", "6/6 running")

    def test_it_is_accessible_light_and_dark_and_fits_a_phone(self):
        self.lab.verb("chaos", "cut", "manager3")
        self.lab.verb("chaos", "kill", "worker1")
        self.advance("1m")
        for options in ({}, {"color_scheme": "dark"}, {"viewport": {"width": 360, "height": 700}}):
            page = self.open(**options)
            self.assert_accessible()
            page.get_by_label("As seen by").select_option("manager3")
            self.shows("#belief", "As seen by manager3")
            self.click("worker2")
            self.assert_accessible()
            self.assertTrue(page.evaluate("() => document.documentElement.scrollWidth <= innerWidth"))


class Reports(Stage):
    def report(self):
        path = pathlib.Path(self.lab.root, "report.html")
        self.lab.verb("report", str(path))
        return path

    def test_a_report_of_a_stopped_lab_has_what_nobody_watched(self):
        self.up()
        self.serve_web()
        self.lab.verb("chaos", "kill", "worker1")
        self.advance("1m")
        self.lab.verb("stop")
        self.assertEqual(self.report().read_bytes(), self.report().read_bytes())
        page = self.open(self.report().as_uri())
        self.shows("#services", "6/6 running")
        page.get_by_role("listitem").filter(has_text="worker1 is killed").get_by_role("button").click()
        self.shows("#services", "5/6 running")
        self.assert_accessible()
        page.get_by_label("Speed").select_option("60")
        self.click("Play")
        self.shows("#why", "marks worker1 Down")

    def test_what_is_not_modelled_is_listed_while_it_is_in_use(self):
        self.up()
        page = self.open(self.address)
        self.docker(*"service create -d --name slow --limit-cpu 0.5 nginx".split())
        self.advance("10s")
        self.shows("#unmodelled", "slow: CPU and I/O limits slow nothing down")
        self.docker("service", "rm", "slow")
        expect(page.locator("#unmodelled")).to_be_hidden(timeout=15_000)

    def test_what_users_write_stays_text_and_secrets_stay_out(self):
        self.up("--bare", "--node", "constructor")
        for words in (
            ["swarm", "init"], ["node", "update", "--label-add", f"note={MARKUP}", "constructor"],
            [*"service create -d --name toString -e WORD=hunter2 --label".split(), f"note={MARKUP}", "alpine", "sh",
             "-c", f"echo {shlex.quote(MARKUP)}; exit 3"],
        ):
            self.docker(*words, node="constructor")
        self.advance("20s")
        self.assertNotRegex(self.report().read_text(), "hunter2|SWMTKN")
        for address in (self.address, self.report().as_uri()):
            page = self.open(address)
            self.shows("#why", f"Its log ends with “{MARKUP}”")
            for name in ("constructor", "toString"):
                self.click(name)
                self.shows("#why", f"Labels: note={MARKUP}")
                expect(page.locator("#planted")).to_have_count(0)


class OtherSites(Stage):
    def status(self, path, **headers):
        connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.address).netloc)
        self.addCleanup(connection.close)
        connection.request("GET", path, headers=headers)
        return connection.getresponse().status

    def test_a_page_that_a_container_serves_can_neither_read_nor_command_even_with_the_key(self):
        self.up()
        self.serve_web()
        port = json.loads(self.lab.verb("ports", "--json"))[0]["ports"][0]
        site = next(place for place in port["answersOn"] if place.startswith(("127.0.0.1:", "localhost:")))
        other = self.open().context.new_page()
        other.goto(f"http://{site}/")
        outcomes = other.evaluate("""async lab => {
          const body = JSON.stringify({ words: ['kill', 'worker1'] });
          await fetch(`${lab}chaos`, { method: 'POST', mode: 'no-cors', body }).catch(() => {});
          const outcome = source => new Promise(end => { source.onopen = source.onerror = event => end(event.type); });
          return [
            await fetch(`${lab}history`).then(() => 'read', () => 'error'),
            await outcome(new EventSource(`${lab}events`)), await outcome(new WebSocket(`ws${lab.slice(4)}desk`)),
          ];
        }""", self.address)
        self.assertEqual(outcomes, ["error"] * 3)
        self.assertNotIn("worker1", self.lab.verb("chaos", "ls"))

    def test_a_request_needs_the_key_and_a_name_of_this_machine(self):
        self.up("--workers", "0")
        path = urllib.parse.urlsplit(self.address).path
        self.assertEqual([self.status(path), self.status(path[:-1]), self.status(path + "stop")], [200, 307, 404])
        self.assertEqual([self.status("/"), self.status("/events"), self.status(path[:-2] + "/")], [403] * 3)
        self.assertEqual([self.status(path, Host="site.invalid"), self.status(path, Origin="null")], [403] * 2)
