namespace OrleansMl.Code.Running;

/// <summary>Runs a Python script or a C# file-based program.</summary>
internal sealed class ScriptProgram(string entry, IReadOnlyList<string> arguments) : ICodeProgram
{
    public Task<IReadOnlyList<string>> PrepareAsync(
        CodeSession session,
        CancellationToken cancellationToken
    )
    {
        var path = entry.StartsWith('-') ? $"./{entry}" : entry;
        if (Path.GetExtension(entry) == ".py")
            return Task.FromResult<IReadOnlyList<string>>([session.Python, path, .. arguments]);

        // File-based programs default to native compilation, whose compiler would be downloaded for every attempt.
        return Task.FromResult<IReadOnlyList<string>>([
            session.Dotnet,
            "run",
            "--file",
            path,
            "--configuration",
            "Release",
            "--property:PublishAot=false",
            "--disable-build-servers",
            "--",
            .. arguments,
        ]);
    }
}
