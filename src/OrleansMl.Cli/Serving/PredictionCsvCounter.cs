using System.Text;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Cli.Serving;

/// <summary>Counts the rows of a streamed CSV response, and summarizes the notes in their last cell.</summary>
internal sealed class PredictionCsvCounter
{
    // The documented prefix of the note of a row without a prediction.
    private const string Unanswered = "no answer";

    private readonly StringBuilder _cell = new();
    private bool _isQuoted;
    private bool _isEmpty = true;
    private char _previous;

    /// <summary>Lines of values, including the header.</summary>
    public long Lines { get; private set; }

    /// <summary>Rows without a prediction.</summary>
    public long MissingPredictions { get; private set; }

    /// <summary>The columns in which missing values were imputed.</summary>
    public IReadOnlyList<ImputedColumn> Imputed { get; private set; } = [];

    /// <summary>The categories that were not seen in training.</summary>
    public UnseenCategoryCounter Unseen { get; } = new();

    public void Add(ReadOnlySpan<char> text)
    {
        foreach (var c in text)
        {
            Add(c);
            _previous = c;
        }
    }

    private void Add(char c)
    {
        if (c == '"')
        {
            // Two quotes inside a quoted cell stand for one.
            if (!_isQuoted && _previous == '"')
                _cell.Append(c);
            _isQuoted = !_isQuoted;
        }
        else if (_isQuoted || c is not (',' or '\r' or '\n'))
        {
            _isEmpty = false;
            _cell.Append(c);
        }
        else if (c == ',')
        {
            _isEmpty = false;
            _cell.Clear();
        }
        else if (c == '\n')
        {
            EndLine();
        }
    }

    private void EndLine()
    {
        Lines += _isEmpty ? 0 : 1;
        _isEmpty = true;
        if (_cell.Length == 0)
            return;

        var note = _cell.ToString();
        _cell.Clear();
        if (note.StartsWith(Unanswered, StringComparison.Ordinal))
        {
            MissingPredictions++;
            return;
        }
        Imputed = Imputations.Add(Imputed, Imputations.Parse(note));
        Unseen.Add(note);
    }
}
