using System.Collections;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Inputs;

namespace OrleansMl.Devices.Graphs;

/// <summary>The examples that fit a model. An app's rows may date from any of its earlier versions.</summary>
internal sealed class UsableExamples : IReadOnlyList<IReadOnlyDictionary<string, object?>>
{
    private const int RowsPerCheck = 32;
    private const int MaxReportedColumns = 15;
    private const int MaxFlags = 32;

    private readonly IReadOnlyList<IReadOnlyDictionary<string, object?>> _examples;
    private readonly CheckedRows _rows;
    private readonly int[] _indices;

    /// <summary>Checks the examples, from where the checkpoint left off.</summary>
    /// <exception cref="InvalidInputException">No example fits.</exception>
    public UsableExamples(
        GraphModel model,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        TaskCheckpoint? checkpoint,
        Interruption interruption
    )
    {
        _examples = examples;
        _rows =
            checkpoint?.Progress.Rows is { } saved && saved.Count == examples.Count
                ? saved
                : new CheckedRows
                {
                    Count = examples.Count,
                    Absent =
                    [
                        .. model
                            .Columns.Where(column => column.IsOptional)
                            .Select(column => column.Name),
                    ],
                };
        checkpoint?.Progress.Rows = _rows;

        while (_rows.Checked < _rows.Count)
        {
            Check(model, _rows.Checked);
            _rows.Checked++;
            if (_rows.Checked % RowsPerCheck != 0)
                continue;

            checkpoint?.SaveIfDue();
            interruption.Check();
        }

        _indices = [.. Enumerable.Range(0, _rows.Count).Except(_rows.Skipped)];
        if (_indices.Length == 0)
            throw new InvalidInputException(
                $"The device has no examples that fit the model. {_rows.FirstError}".Trim()
            );
    }

    public int Count => _indices.Length;

    public SkippedExamples Skipped =>
        new(
            _rows.Faults,
            [
                .. _rows
                    .Absent.Select(name =>
                        $"No example has the column '{name}', so it counts as missing."
                    )
                    .Prepend(_rows.FirstError)
                    .OfType<string>(),
            ],
            _rows.Flags
        );

    public IReadOnlyDictionary<string, object?> this[int index] => _examples[_indices[index]];

    /// <summary>Returns why no example is usable. It stops at the first usable one, because a check-in may get no task.</summary>
    public static Decline? FindDecline(
        GraphModel model,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        Interruption interruption
    )
    {
        ExampleFault? reported = null;
        for (var index = 0; index < examples.Count; index++)
        {
            if (ExampleFault.Find(model, examples[index], index) is not { } fault)
                return null;
            if (reported is null || (reported.IsAbsent && !fault.IsAbsent))
                reported = fault;
            if ((index + 1) % RowsPerCheck == 0)
                interruption.Check();
        }

        return reported is null
            ? Decline.NoExamples
            : new Decline(
                $"None of the device's examples fits the model. {reported.Message}",
                reported.IsAbsent ? DeviceDecline.MissingColumn : DeviceDecline.InvalidExamples,
                reported.Column
            );
    }

    public IEnumerator<IReadOnlyDictionary<string, object?>> GetEnumerator() =>
        _indices.Select(index => _examples[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private void Check(GraphModel model, int index)
    {
        var example = _examples[index];
        List<Cell> cells = [];
        if (ExampleFault.Find(model, example, index, cells) is not { } fault)
        {
            _rows.Absent.RemoveAll(example.ContainsKey);
            CountFlags(ExampleFlags.Find(model.Manifest, cells));
            return;
        }

        var key = $"skipped.{(fault.IsMissing ? "missing" : "invalid")}.{fault.Column}";
        if (_rows.Faults.Count >= MaxReportedColumns && !_rows.Faults.ContainsKey(key))
            key = "skipped.invalid";

        _rows.Faults[key] = _rows.Faults.GetValueOrDefault(key) + 1;
        _rows.Skipped.Add(index);
        _rows.FirstError ??= fault.Message;
    }

    private void CountFlags(IEnumerable<string> keys)
    {
        foreach (var key in keys.Distinct(StringComparer.Ordinal))
        {
            if (_rows.Flags.Count < MaxFlags || _rows.Flags.ContainsKey(key))
                _rows.Flags[key] = _rows.Flags.GetValueOrDefault(key) + 1;
        }
    }
}
