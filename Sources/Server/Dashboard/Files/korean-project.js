// The Korean labels for uploading a project and downloading a lab.
import { addKorean } from './language.js';

addKorean({
  'Upload a folder': '폴더 업로드',
  'Uploading…': '업로드하는 중…',
  'Unpack {name}? Cancel uploads it as one file.': '{name}의 압축을 풀까요? 취소하면 파일 그대로 업로드합니다.',
  'it has more than 32 MiB or 5,000 files. Leave out data and built files.':
    '32 MiB 또는 파일 5,000개를 넘습니다. 데이터와 빌드 결과물을 빼세요.',
  'it has more than 32 MiB. Upload the folder instead, which leaves out installed packages.':
    '32 MiB를 넘습니다. 폴더를 업로드하면 설치된 패키지는 제외됩니다.',
  'the browser cannot read it. Choose it again.': '브라우저가 읽을 수 없습니다. 다시 선택하세요.',
  '{path} already exists. Replace the files that have the same names?': '{path} 폴더가 이미 있습니다. 이름이 같은 파일을 바꿀까요?',
  'Uploaded to {path}. Files: {count}.': '{path}에 파일 {count}개를 업로드했습니다.',
  'Converted for Linux: {names}.': 'Linux 형식으로 변환했습니다: {names}.',
  'the name {unreadableName} is not in UTF-8. Unpack the zip file, and choose Upload a folder.':
    '이름({unreadableName})이 UTF-8이 아닙니다. 압축을 푼 뒤 폴더 업로드를 선택하세요.',
  '{name} was not uploaded: {reason}': '{name} 업로드에 실패했습니다: {reason}',
  'Download my lab': '내 랩 다운로드',
  'The lab was not downloaded: {message}': '랩을 다운로드하지 못했습니다: {message}',
  'You can hand in {name}. It holds the lab’s files and secrets.': '{name} 파일을 제출할 수 있습니다. 랩의 파일과 시크릿이 들어 있습니다.',
  'Labs with uploads are kept until you agree to delete them.': '업로드한 파일이 있는 랩은 삭제에 동의할 때까지 보관됩니다.',
  'No more labs with uploads can be kept. Which one should be deleted?':
    '업로드한 파일이 있는 랩을 더 보관할 수 없습니다. 어느 랩을 삭제할까요?',
  'Its files are deleted for good. To save them, cancel, bring it back and download it.':
    '파일이 영구히 삭제됩니다. 남기려면 취소한 뒤 그 랩을 되돌려 다운로드하세요.',
});
