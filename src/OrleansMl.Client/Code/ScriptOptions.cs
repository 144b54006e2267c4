using System.Text.Json.Nodes;

namespace OrleansMl.Client.Code;

/// <summary>Options for running a script.</summary>
public sealed record ScriptOptions : CodeRunOptions
{
    /// <summary>Creates the default options.</summary>
    public ScriptOptions() { }

    /// <summary>Copies the options that scripts share with notebooks.</summary>
    public ScriptOptions(CodeRunOptions shared)
        : base(shared) { }

    /// <summary>The command-line arguments. The task's parameters are appended to the command line as <c>--NAME VALUE</c>.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>
    /// The number of processes that run the script. Each process gets its own compute slot (a CPU or GPU device). It also gets the same environment variables as under torchrun. By default, one process runs, and torchrun's variables are not set.
    /// </summary>
    public int? Workers { get; init; }

    /// <inheritdoc/>
    public override JsonObject ToDocument(string code, string entry)
    {
        var document = base.ToDocument(code, entry);
        if (Arguments.Count > 0)
            document["args"] = new JsonArray([
                .. Arguments.Select(argument => (JsonNode?)argument),
            ]);
        if (Workers is { } workers)
            document["workers"] = workers;
        return document;
    }
}
