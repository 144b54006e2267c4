using System.Text.Json.Nodes;

namespace OrleansMl.Client.Code;

/// <summary>How to run a script.</summary>
public sealed record ScriptOptions : CodeRunOptions
{
    /// <summary>Creates the default options.</summary>
    public ScriptOptions() { }

    /// <summary>Copies the options that scripts share with notebooks.</summary>
    public ScriptOptions(CodeRunOptions shared)
        : base(shared) { }

    /// <summary>The command-line arguments. Each parameter follows them as <c>--NAME VALUE</c>.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The number of processes, each on its own slot and with torchrun's variables. Default: one, without those variables.</summary>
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
