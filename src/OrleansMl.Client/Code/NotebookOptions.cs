using System.Text.Json.Nodes;

namespace OrleansMl.Client.Code;

/// <summary>How to run a Jupyter notebook. Its <see cref="CodeRunOptions.Parameters"/> are assigned in a cell after the one tagged <c>parameters</c>.</summary>
public sealed record NotebookOptions : CodeRunOptions
{
    /// <summary>Creates the default options.</summary>
    public NotebookOptions() { }

    /// <summary>Copies the options that notebooks share with scripts.</summary>
    public NotebookOptions(CodeRunOptions shared)
        : base(shared) { }

    /// <summary>The Jupyter kernel's name. Default: the notebook's kernel, or <c>python3</c>.</summary>
    public string? Kernel { get; init; }

    /// <summary>The time limit of each cell, rounded up to seconds. Default: only the task's limit.</summary>
    public TimeSpan? CellTimeout { get; init; }

    /// <inheritdoc/>
    public override JsonObject ToDocument(string code, string entry)
    {
        var document = base.ToDocument(code, entry);
        if (Kernel is not null)
            document["kernel"] = Kernel;
        if (CellTimeout is { } limit)
            document["cell_timeout"] = Format(limit);
        return document;
    }
}
