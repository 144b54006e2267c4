using System.Buffers;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Events;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Ranges;

/// <summary>The version that a learner's keys correct.</summary>
/// <param name="Signature">What its callers send.</param>
internal sealed record SharedModel(
    ModelVersionId Version,
    ModelSignature Signature,
    SharedOutput Output,
    CorrectionTerms Terms
)
{
    /// <summary>A call that names the version, so that no traffic split can choose another.</summary>
    public InferenceCall Call { get; } =
        new(
            Version.Name,
            Version.Version.ToString(CultureInfo.InvariantCulture),
            Caller: "learner"
        );

    /// <summary>Converts the inputs that a <see cref="KeyRowReader"/> has written, one JSON object per row, to tensors.</summary>
    /// <exception cref="InvalidInputException">A row does not fit the version.</exception>
    public IReadOnlyList<InferenceTensor> ToTensors(
        IPredictionJson json,
        ArrayBufferWriter<byte> inputs,
        ReadOnlySpan<Range> rows,
        List<CellNote>? unseen = null,
        InstanceNames? names = null
    )
    {
        var written = inputs.WrittenSpan;
        var size = 32 + rows.Length;
        foreach (var row in rows)
            size += written[row].Length;

        var body = new ArrayBufferWriter<byte>(size);
        body.Write("{\"instances\":["u8);
        for (var i = 0; i < rows.Length; i++)
        {
            body.Write(i == 0 ? [] : ","u8);
            body.Write(written[rows[i]]);
        }

        body.Write("]}"u8);
        return json.ReadInstances(body.WrittenMemory, Signature, rows.Length, unseen, names);
    }

    /// <summary>Returns all terms of a scored row, with log-odds for the keys' positive class; null if the row was rejected, or predates an input.</summary>
    public double[]? TermsOf(EventBatch.Item item, VersionHistory history)
    {
        if (
            item.Error is not null
            || history.Added.Any(added =>
                item.Event.Position < added.Value
                && ListInputs().Contains(added.Key)
                && !HasAny(item.Event, [added.Key])
            )
        )
            return null;

        var score = KeyCorrection.ToScore(item.Shared, Output.LinkOf(history.IsLog));
        return
        [
            1,
            Output.Flips(history.Classes) ? -score : score,
            .. item.Terms.Span[CorrectionTerms.Fixed..],
        ];
    }

    public double? ActualOf(EventBatch.Item item, VersionHistory history) =>
        Output.Flips(history.Classes) ? 1 - item.Row.Actual : item.Row.Actual;

    public IEnumerable<string> ListInputs() =>
        PackedInputs.Expand(Signature).Inputs.Select(input => input.Column ?? input.Name);

    /// <summary>Whether a valid row has a field for one of some inputs, alone or packed with others.</summary>
    public bool HasAny(LoggedEvent row, IReadOnlyList<string> inputs)
    {
        var packed = Signature.Inputs.Where(input =>
            input.Columns?.Intersect(inputs).Any() is true
        );
        var names = inputs
            .Concat(packed.Select(input => input.Name))
            .Select(EventKeys.Fold)
            .ToList();
        var reader = new Utf8JsonReader(row.Message.Data.Span);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (names.Contains(EventKeys.Fold(reader.GetString()!)))
                return true;
            reader.Skip();
        }
        return false;
    }
}
