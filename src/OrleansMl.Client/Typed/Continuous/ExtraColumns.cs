using System.Runtime.InteropServices;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>The tensors of a request that are no inputs: the columns that continuous training stores, and the time of window features.</summary>
internal sealed class ExtraColumns<TRow>
{
    private const string KeySuffix = " (key)";

    private readonly List<(string Name, RowMember Member)> _kept = [];
    private readonly RowMember? _time;

    /// <param name="time">The time of the predictor's window features; null if it has none.</param>
    /// <param name="key">The class's own key, or null.</param>
    public ExtraColumns(
        ModelDescription model,
        RowMember? label,
        RowMember? time,
        RowMember? key = null
    )
    {
        var inputs = model.Signature?.Inputs ?? model.Inputs;
        foreach (var column in model.Signature?.KeptColumns ?? [])
        {
            // What is computed from the label is not known yet.
            if (
                column != RetrainingPolicy.RuleColumn
                && RowType.Find(RowType.FlatMembersOf(typeof(TRow)), column)
                    is { Kind: not null } member
                && (
                    label is null
                    || (
                        member.Name != label.Name
                        && !InputMapping<TRow>.ReadersOf(label).Contains(member.Name)
                    )
                )
            )
                _kept.Add(
                    (
                        inputs.Any(input => input.Name == column) ? column + KeySuffix : column,
                        member
                    )
                );
        }

        // The key is the first kept column. A later class may have renamed it, and this one's reports must still find its rows.
        if (
            key is not null
            && model.Signature?.KeptColumns is [not RetrainingPolicy.RuleColumn and var renamed, ..]
            && !_kept.Exists(each => each.Member.Name == key.Name)
            && RowType.Find(RowType.FlatMembersOf(typeof(TRow)), renamed) is null
        )
            _kept.Add((renamed, key));

        if (
            time is not null
            && time.Column == model.Signature?.FeatureTime
            && !inputs.Any(input => (input.Column ?? input.Name) == time.Column)
            && !_kept.Exists(each => each.Name == time.Column)
        )
            _time = time;
    }

    public bool Fits(ExtraColumns<TRow> other) =>
        _time?.Column == other._time?.Column
        && _kept.Select(each => each.Name).SequenceEqual(other._kept.Select(each => each.Name));

    public IReadOnlyList<InferenceTensor> AddTo(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TRow> rows
    )
    {
        if (_kept.Count == 0 && _time is null)
            return inputs;

        var tensors = new InferenceTensor[inputs.Count + _kept.Count + (_time is null ? 0 : 1)];
        for (var i = 0; i < inputs.Count; i++)
            tensors[i] = inputs[i];

        long[] shape = [rows.Count, 1];
        var texts = new string[rows.Count];
        for (var i = 0; i < _kept.Count; i++)
        {
            for (var row = 0; row < texts.Length; row++)
                texts[row] = Format(_kept[i].Member.Get(rows[row]!));
            tensors[inputs.Count + i] = TensorData.Text(_kept[i].Name, texts, shape);
        }

        if (_time is not null)
        {
            long[] times =
            [
                .. rows.Select(row =>
                    _time.Get(row!) is { } value ? Cells.ToMicroseconds(value) : long.MinValue
                ),
            ];
            tensors[^1] = TensorData.Make(
                _time.Column,
                "INT64",
                MemoryMarshal.AsBytes(times.AsSpan()).ToArray(),
                shape
            );
        }
        return tensors;
    }

    private static string Format(object? value) =>
        value switch
        {
            null => "",
            TimeSpan or TimeOnly => Cells.ToText(Cells.ToNumber(value)),
            _ => Cells.IsNaN(value) ? "" : Cells.ToCategory(value),
        };
}
