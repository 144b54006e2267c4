using System.Text.Json.Nodes;

namespace OrleansMl.Client.Code;

/// <summary>
/// Options for running a Jupyter notebook. To pass in <see cref="CodeRunOptions.Parameters"/>, the task inserts a cell that sets them as
/// variables. The new cell goes after the cell tagged <c>parameters</c>.
/// </summary>
public sealed record NotebookOptions : CodeRunOptions
{
    /// <summary>Creates the default options.</summary>
    public NotebookOptions() { }

    /// <summary>Copies the options that notebooks share with scripts.</summary>
    public NotebookOptions(CodeRunOptions shared)
        : base(shared) { }

    /// <summary>The Jupyter kernel's name. The default comes from the notebook's metadata, with <c>python3</c> as the fallback.</summary>
    public string? Kernel { get; init; }

    /// <summary>The time limit of each cell, rounded up to seconds. By default, only the time limit of the whole task applies.</summary>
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
