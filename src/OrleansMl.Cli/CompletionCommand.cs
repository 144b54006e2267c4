using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary><c>oml completion</c>: prints a script that makes a shell ask <c>oml</c> for completions.</summary>
internal static class CompletionCommand
{
    // System.CommandLine's [suggest] directive matches substrings, so the script filters by prefix. Without a match the shell completes file names.
    private const string Bash = """
        _oml_complete() {
          local line=${COMP_LINE:0:$COMP_POINT} word
          COMPREPLY=()
          line=${line#* }
          while read -r word; do
            [[ $word == "$2"* && $word != /* ]] || continue
            [[ $word != -* || $2 == -* ]] && COMPREPLY+=("$word")
          done < <(oml "[suggest:${#line}]" "$line" 2>/dev/null)
        }
        complete -o default -F _oml_complete oml
        """;

    public static Command Build()
    {
        var command = new Command(
            "completion",
            "Print a script that enables tab completion in a shell."
        );
        var shell = command.Argument<string>("SHELL", "The shell to generate the script for.");
        shell.AcceptOnlyFromAmong("bash", "zsh");
        command.Examples("oml completion bash >> ~/.bashrc");

        command.SetAction(arguments =>
        {
            var output = arguments.InvocationConfiguration.Output;
            if (arguments.GetValue(shell) == "zsh")
                output.WriteLine("autoload -U bashcompinit && bashcompinit");
            output.WriteLine(Bash);
        });
        return command;
    }
}
