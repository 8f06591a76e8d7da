# Check the host before the programs, which take long to download.
check_machine

# program NAME: prints that program, unpacked.
program() {
  case $1 in
  resources-tracker) cat <<'END' ;;
@PROGRAM@
END
  resources-inspector) cat <<'END' ;;
@INSPECTOR@
END
  resources-checker) cat <<'END' ;;
@CHECKER@
END
  esac | base64 -d | gzip -d
}

# A tar archive with the libraries of the programs, for an image. Static programs have none.
libraries() {
  base64 -d <<'END' | gzip -d
@LIBRARIES@
END
}

main
