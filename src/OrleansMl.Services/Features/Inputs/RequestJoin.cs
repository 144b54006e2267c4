using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Looks up the features that one request leaves out, in the published snapshot.</summary>
/// <param name="requirement">The model's data requirement.</param>
/// <param name="signature">The model's signature.</param>
/// <param name="tensors">The request's tensors by name, to which the features are added.</param>
/// <param name="now">The timestamp of rows that carry none.</param>
internal sealed class RequestJoin(
    DataRequirement requirement,
    ModelSignature signature,
    Dictionary<string, InferenceTensor> tensors,
    long now
)
{
    private static readonly long EndOfTime = DatasetDates.Of(DateTime.MaxValue);

    private readonly List<(TensorSignature Input, bool[] Missing)> _filled = [];
    private ColumnBatch? _times;
    private int _timedRows;
    private List<CellNote>? _imputed;
    private List<string>? _missingKeys;

    /// <summary>The cells that got an imputed value because no feature value was found; null if there are none.</summary>
    public IReadOnlyList<CellNote>? Imputed => _imputed;

    /// <summary>Fills some inputs, all of one view and with the same keys, wherever the caller sent no value.</summary>
    /// <exception cref="InvalidInputException">A key is missing, or a timestamp cannot be read.</exception>
    public void LookUp(ServedView view, IReadOnlyList<TensorSignature> inputs)
    {
        var origin = inputs[0].Feature!;
        List<string?[]> keys =
        [
            .. origin.Keys.Select(key =>
                Texts(key)
                ?? throw new InvalidInputException(
                    $"Key '{key}' is missing. Feature view {origin.View} needs this key to look up features. Include either the key or the feature values in the request."
                )
            ),
        ];
        var rows = _times?.Integers!.Length ?? keys[0].Length;
        foreach (var (key, values) in origin.Keys.Zip(keys))
            RequireRows(key, values.Length, rows);
        _times ??= ReadTimes(rows);

        var ownTimes =
            origin.OwnEventTime == requirement.Time ? null : ReadDates(origin.OwnEventTime, rows);
        var found = OnlineViewReader.Read(
            view,
            [.. inputs.Select(input => input.Feature!)],
            new LookupRows(rows, keys, ReadsAhead(view) ? IncludeFuture(_times) : _times, ownTimes)
        );
        foreach (var (input, values) in inputs.Zip(found))
            Fill(input, view, values, rows);
        foreach (var (key, values) in origin.Keys.Zip(keys))
        {
            if (_missingKeys?.Contains(key) != true && CausesMissing(values, inputs.Count))
                (_missingKeys ??= []).Add(key);
        }
    }

    /// <summary>Describes the lookups; null if there were none.</summary>
    public FeatureJoinSummary? Summarize()
    {
        if (_times?.Integers?.Length is not { } rows)
            return null;

        return MissingFeatures.Count(rows, _filled.Select(Missing)) with
        {
            TimeColumn = requirement.Time,
            PointInTimeRows = _timedRows,
            LatestRows = rows - _timedRows,
            MissingKeys = _missingKeys,
            ImputedValues = _filled
                .Where(filled =>
                    filled.Input.ImputedValue is not null && filled.Missing.Contains(true)
                )
                .DistinctBy(filled => ColumnOf(filled.Input))
                .ToDictionary(
                    filled => ColumnOf(filled.Input),
                    filled => filled.Input.ImputedValue!
                ),
        };

        static (string, Func<int, bool>) Missing((TensorSignature Input, bool[] Missing) filled) =>
            (ColumnOf(filled.Input), row => row < filled.Missing.Length && filled.Missing[row]);
    }

    /// <summary>Returns whether a row lacks both this key and one of the features that were filled last. A row that supplies its features needs no key.</summary>
    private bool CausesMissing(string?[] key, int features)
    {
        for (var row = 0; row < key.Length; row++)
        {
            if (!string.IsNullOrEmpty(key[row]))
                continue;
            for (var i = _filled.Count - features; i < _filled.Count; i++)
            {
                if (row < _filled[i].Missing.Length && _filled[i].Missing[row])
                    return true;
            }
        }
        return false;
    }

    private void Fill(TensorSignature input, ServedView view, ColumnBatch values, int rows)
    {
        var column = new InputColumn(
            new ModelInput(input),
            view.View.ColumnOf(input.Feature!.Name)
        );
        List<CellNote> rejected = [];
        int[] all = [.. Enumerable.Range(0, rows)];
        var tensor = column.Read(values, all, rejected, []);
        if (rejected is [var note, ..])
            throw new InvalidInputException($"{view.Published.Id}: {note.Text}.");

        if (tensors.TryGetValue(input.Name, out var sent))
            tensor = MissingElements.Fill(sent, tensor);
        var missing = values.Vectors is null
            ? MissingElements.Of(tensor)
            : MissingVectors(values.Missing!, sent);
        _filled.Add((input, missing));

        // An unknown key gets the same value as in a file or a batch job.
        if (input.ImputedValue is not null && missing.Contains(true))
        {
            tensor = MissingElements.Fill(
                tensor,
                column.Read(values, all, rejected, [], imputed: [])
            );
            (_imputed ??= []).AddRange(
                missing
                    .Index()
                    .Where(cell => cell.Item)
                    .Select(cell => new CellNote(cell.Index, ColumnOf(input), input.ImputedValue))
            );
        }
        tensors[input.Name] = tensor;
    }

    /// <summary>Returns which rows got a vector of zeros, because neither the view nor the caller has one.</summary>
    private static bool[] MissingVectors(bool[] notFound, InferenceTensor? sent)
    {
        if (sent is null)
            return notFound;

        var omitted = MissingElements.Of(sent);
        return
        [
            .. notFound.Select(
                (lacks, row) =>
                    lacks && omitted.ElementAtOrDefault(row * (omitted.Length / notFound.Length))
            ),
        ];
    }

    private static string ColumnOf(TensorSignature input) => input.Column ?? input.Name;

    // An acknowledged event must count even if its producer's clock is ahead of this silo's.
    private static bool ReadsAhead(ServedView view) =>
        view.ConsistentRoot?.View.Plan!.Reader.IsTimeless is true;

    private ColumnBatch IncludeFuture(ColumnBatch times) =>
        new()
        {
            Integers = Array.ConvertAll(times.Integers!, time => time == now ? EndOfTime : time),
        };

    private ColumnBatch ReadTimes(int rows)
    {
        var times = LookupRows.At(now, rows);
        if (ReadDates(requirement.Time, rows) is not { } sent)
            return times;

        for (var row = 0; row < rows; row++)
        {
            if (sent.Missing![row])
                continue;
            times.Integers![row] = sent.Integers![row];
            _timedRows++;
        }
        return times;
    }

    private ColumnBatch? ReadDates(string? column, int rows)
    {
        if (column is null || Find(column) is not { } tensor)
            return null;
        if (tensor.Datatype is not ("INT64" or "BYTES"))
            throw new InvalidInputException(
                $"'{column}': expected timestamps as BYTES, such as 2025-03-31T14:05:00, or as INT64 microseconds since 1970; got {tensor.Datatype}."
            );

        var texts = ElementTexts.Of(tensor, areDates: true);
        RequireRows(column, texts.Length, rows);
        var dates = ColumnBatch.Of(ColumnKind.Date, rows);
        for (var row = 0; row < rows; row++)
        {
            if (texts[row] is not { } text)
                dates.SetMissing(row);
            else if (!DatasetDates.TryParse(text, out dates.Integers![row]))
                throw new InvalidInputException(
                    $"'{column}', row {row}: expected a timestamp such as 2025-03-31T14:05:00, got '{text[..Math.Min(text.Length, 40)]}'."
                );
        }
        return dates;
    }

    private string?[]? Texts(string column) =>
        Find(column) is { } tensor
            ? ElementTexts.Of(tensor, InputOf(column)?.Kind is ColumnKind.Date)
            : null;

    // The input that was trained on the column comes before the column's name, which may be another input's.
    private InferenceTensor? Find(string column) =>
        tensors.GetValueOrDefault(column + LookupKeys.Suffix)
        ?? (InputOf(column) is { } input ? tensors.GetValueOrDefault(input.Name) : null)
        ?? tensors.GetValueOrDefault(column);

    private TensorSignature? InputOf(string column) =>
        signature.Inputs.FirstOrDefault(input => ColumnOf(input) == column);

    private static void RequireRows(string column, int count, int rows)
    {
        if (count != rows)
            throw new InvalidInputException(
                $"'{column}': expected {rows} values, one per row, got {count}."
            );
    }
}
