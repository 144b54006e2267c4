using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>A task that runs a Jupyter notebook.</summary>
public sealed partial record NotebookDocument : CodeDocument
{
    private static readonly string[] PythonKeywords = (
        "False None True and as assert async await break class continue def del elif else except finally for from global "
        + "if import in is lambda nonlocal not or pass raise return try while with yield"
    ).Split(' ');

    /// <summary>The kernel's name.</summary>
    [Key("The Jupyter kernel to run the notebook in.", Unset = "the notebook's kernel, or python3")]
    [Text("a kernel's name", 100, "^[A-Za-z0-9._-]+$")]
    public string? Kernel { get; init; }

    /// <summary>The time limit of a cell.</summary>
    [Key("The time limit of each cell.", Unset = "none; only the task's timeout applies")]
    [Form(typeof(DurationRule))]
    public TimeSpan? CellTimeout { get; init; }

    /// <inheritdoc/>
    public override void Check()
    {
        base.Check();
        if (Path.GetExtension(Entry) != ".ipynb")
            throw new InvalidInputException(
                $"entry: expected a Jupyter notebook (.ipynb), got '{Entry}'."
            );

        // Names are written into the injected cell as they are.
        foreach (var (name, _) in Parameters ?? [])
        {
            if (!Identifier().IsMatch(name) || PythonKeywords.Contains(name))
                throw new InvalidInputException(
                    $"parameters: expected the name of a Python variable, such as learning_rate, got '{name}'."
                );
        }
    }

    /// <summary>Checks that the entry's text is a notebook in format 4.</summary>
    /// <exception cref="InvalidInputException">It is not.</exception>
    public void RequireNotebook(string text)
    {
        try
        {
            using var notebook = JsonDocument.Parse(
                text,
                new JsonDocumentOptions { MaxDepth = 256 }
            );
            if (
                notebook.RootElement is not { ValueKind: JsonValueKind.Object } root
                || !root.TryGetProperty("nbformat", out var format)
            )
                throw new InvalidInputException(
                    $"{Entry} is not a Jupyter notebook: it has no key 'nbformat'."
                );
            if (format.GetRawText() != "4")
                throw new InvalidInputException(
                    $"{Entry} is not in notebook format 4. Open and save it in Jupyter to convert it."
                );
        }
        catch (JsonException error)
        {
            throw new InvalidInputException(
                $"{Entry} is not a Jupyter notebook: the JSON at line {error.LineNumber + 1} is invalid. Check the file for merge conflicts.",
                error
            );
        }
    }

    [GeneratedRegex(@"^[\p{L}_][\p{L}\p{Mn}\p{Mc}\p{Nd}_]*\z")]
    private static partial Regex Identifier();
}
