// The Korean labels of the terminals, the pager and the editor. They are model-made.
import { addKorean } from './language.js';

addKorean({
  'Terminals': '터미널',
  'Terminals in the second pane': '두 번째 창의 터미널',
  'Split': '분할',
  'Hide': '숨기기',
  'Files': '파일',
  'Width of the first terminal': '첫 번째 터미널의 너비',
  'Width of the lesson': '레슨의 너비',
  'Height of the node view': '노드 화면의 높이',
  'complete the word': '자동 완성',
  'previous command': '이전 명령',
  'end the input': '입력 끝내기',
  'interrupt': '중단',
  'New output': '새 출력',
  '{place} (down)': '{place} (다운)',
  'Command on {place}': '{place}에서 실행할 명령',
  'Tab completes. On an empty line, or after Escape, Tab leaves the terminal. Control C interrupts.':
    'Tab은 자동 완성입니다. 빈 줄에서나 Escape 다음에 Tab을 누르면 터미널을 벗어납니다. Control C는 중단입니다.',
  'Tab does not complete inside a container, or while a command is running.':
    '컨테이너 안에서나 명령이 실행 중일 때는 Tab 자동 완성이 되지 않습니다.',
  'No command matches.': '일치하는 명령이 없습니다.',
  'the reload ended this command': '새로 고침으로 이 명령이 종료되었습니다',
  'disconnected': '연결 끊김',
  'Press q to quit top.': 'q를 누르면 top이 종료됩니다.',
  'Waiting: {time} left': '대기 중: {time} 남음',
  'Skip ahead': '건너뛰기',
  'Advance the lab’s clock to the end of the wait': '대기가 끝나는 시점까지 랩의 시계를 진행합니다',
  'This block also ran on {places}': '이 블록은 {places}에서도 실행되었습니다',
  'Dismiss': '닫기',
  'failed': '실패',

  'This is a new lab.': '새 랩입니다.',
  '{name} is larger than 1 MiB, the limit for a lab file.': '{name} 파일이 랩 파일의 한도인 1 MiB보다 큽니다.',
  'The lab does not answer. Try again when it is back.': '랩이 응답하지 않습니다. 복구된 뒤에 다시 시도하세요.',
  'The lab does not answer. The terminals reconnect when it is running again.':
    '랩이 응답하지 않습니다. 랩이 다시 실행되면 터미널이 다시 연결됩니다.',
  'The clock is paused. Commands that take time wait until you resume it. Ctrl+C cancels.':
    '시계가 멈춰 있습니다. 시간이 걸리는 명령은 시계를 재개할 때까지 기다립니다. Ctrl+C로 취소합니다.',
  '{name} is down. To bring it back: swarmlab chaos restart {name}':
    '{name} 노드가 다운되었습니다. 되살리려면: swarmlab chaos restart {name}',

  'Pager': '페이저',
  'Quit': '종료',
  'Search the text': '텍스트 검색',
  'Pattern not found': '패턴을 찾을 수 없습니다',
  'Space next page · b back · q quit': 'Space 다음 쪽 · b 이전 쪽 · q 종료',
  'n next match · N previous · q quit': 'n 다음 결과 · N 이전 결과 · q 종료',
  'The text is cut off at 10,000 lines or 1 MiB. Use grep or tail for the rest.':
    '텍스트가 10,000줄 또는 1 MiB에서 잘렸습니다. 나머지는 grep이나 tail로 보세요.',

  'Path on {place}': '{place}의 경로',
  'File contents': '파일 내용',
  'Open': '열기',
  'Save': '저장',
  'Download': '다운로드',
  'Upload': '업로드',
  'Parent folder': '상위 폴더',
  'Close': '닫기',
  'Tab indents. Escape, then Tab leaves the text.': 'Tab은 들여쓰기입니다. Escape 다음에 Tab을 누르면 벗어납니다.',
  'A small vi: i types, Escape ends that. x, dd and u edit. :wq saves and quits, :q! discards.':
    '작은 vi입니다. i로 입력을 시작하고 Escape로 끝냅니다. x, dd, u로 고칩니다. :wq는 저장 후 종료, :q!는 버리고 종료입니다.',
  'This vi does not know {keys}. Press Escape.': '이 vi에는 {keys} 명령이 없습니다. Escape를 누르세요.',
  'Not found: {text}': '찾을 수 없습니다: {text}',
  'Ctrl+O saves, and Ctrl+X quits. Tab indents. Escape, then Tab leaves the text.':
    'Ctrl+O는 저장, Ctrl+X는 종료, Tab은 들여쓰기입니다. Escape 다음에 Tab을 누르면 입력란을 벗어납니다.',
  'Save your changes? Y saves, N discards, and any other key goes back.': '저장할까요? Y는 저장, N은 버리기, 다른 키는 돌아가기입니다.',
  'This vi does not know {keys}. Press i to type.': '이 vi에는 {keys} 명령이 없습니다. 입력하려면 i를 누르세요.',
  'Not saved. :wq saves and quits, :q! discards.': '저장되지 않았습니다. :wq는 저장 후 종료, :q!는 버리고 종료입니다.',
  'Command of vi': 'vi 명령',
  'Ctrl+S saves.': 'Ctrl+S로 저장합니다.',
  'New file. Ctrl+S saves.': '새 파일입니다. Ctrl+S로 저장합니다.',
  'Not saved. Ctrl+S saves.': '저장되지 않았습니다. Ctrl+S로 저장합니다.',
  'Saved.': '저장했습니다.',
  'Not saved: {error}': '저장하지 못했습니다: {error}',
  'Not saved: the file is larger than the limit of 4 MiB.': '저장하지 못했습니다: 파일이 한도인 4 MiB보다 큽니다.',
  'This folder is empty.': '빈 폴더입니다.',
  'To create a file, type its path and press Enter.': '파일을 만들려면 경로를 입력하고 Enter를 누르세요.',
  'This is not plain UTF-8 text. To edit it, download it, save it as UTF-8 and upload it again.':
    '일반 UTF-8 텍스트가 아닙니다. 편집하려면 다운로드해 UTF-8로 저장한 뒤 다시 업로드하세요.',
  'Discard your changes to {path}?': '{path}의 변경 내용을 버릴까요?',
  '{path} was left unchanged.': '{path} 파일을 바꾸지 않았습니다.',
  '{path} has changed since you opened it. Replace it?': '{path} 파일이 연 뒤에 바뀌었습니다. 덮어쓸까요?',
  '{name} already exists. Replace it?': '{name} 파일이 이미 있습니다. 덮어쓸까요?',
  'Nothing was uploaded: {name} is larger than the limit of 4 MiB.': '업로드하지 않았습니다: {name} 파일이 한도인 4 MiB보다 큽니다.',
  'Uploaded {names}.': '{names} 파일을 업로드했습니다.',

  '{machine} is off.': '{machine} 머신이 꺼져 있습니다.',
  'Power on': '전원 켜기',
  'All controls': '모든 컨트롤',
});
