using OrleansMl.Contracts;

namespace OrleansMl.Code.Running;

/// <summary>An attempt's folders, programs and output on this silo.</summary>
public sealed class CodeSession
{
    internal CodeSession(CodeEnvironment environment, CodeFolders folders, CodeLog log)
    {
        Environment = environment;
        Folders = folders;
        Log = log;
    }

    /// <summary>The attempt's folders.</summary>
    public CodeFolders Folders { get; }

    /// <summary>The attempt's output.</summary>
    public CodeLog Log { get; }

    /// <summary>The environment's Python interpreter.</summary>
    /// <exception cref="InvalidInputException">The environment has none.</exception>
    public string Python => Environment.Python ?? throw Missing("Python interpreter", "Python");

    /// <summary>The environment's <c>dotnet</c> program.</summary>
    /// <exception cref="InvalidInputException">The environment has none.</exception>
    public string Dotnet => Environment.Dotnet ?? throw Missing(".NET SDK", "Dotnet");

    internal CodeEnvironment Environment { get; }

    private InvalidInputException Missing(string program, string option) =>
        new(
            $"The environment '{Environment.Name}' has no {program}. Choose another environment, or ask an operator to set Code:Environments:{Environment.Name}:{option}."
        );
}
