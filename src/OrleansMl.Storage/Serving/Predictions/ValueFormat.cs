using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>The stored form of a predicted value: a bit for each field that it has, and then those fields. A new field gets a new bit.</summary>
internal static class ValueFormat
{
    [Flags]
    private enum Fields
    {
        None = 0,
        Label = 1,
        Confidence = 1 << 1,
        Probabilities = 1 << 2,
        Rest = 1 << 3,
        Squares = 1 << 4,
        Number = 1 << 5,
        Flag = 1 << 6,
        Lower = 1 << 7,
        Upper = 1 << 8,
        Step = 1 << 9,
        Scale = 1 << 10,
        Unit = 1 << 11,
        Spans = 1 << 12,
        Items = 1 << 13,
    }

    public static void Write(BlockWriter writer, PredictedValue value)
    {
        writer.Write7BitEncodedInt((int)FieldsOf(value));
        WriteText(value.Label);
        WriteNumber(value.Confidence);
        if (value.Probabilities is { } probabilities)
        {
            writer.Write7BitEncodedInt(probabilities.Count);
            foreach (var (label, probability) in probabilities)
            {
                writer.WriteText(label);
                writer.WriteNumber(probability);
            }
        }

        WriteNumber(value.Rest == 0 ? null : value.Rest);
        WriteNumber(value.Squares == 0 ? null : value.Squares);
        WriteNumber(value.Number);
        if (value.Flag is { } flag)
            writer.Write(flag);
        WriteNumber(value.Lower);
        WriteNumber(value.Upper);
        if (value.Step is { } step)
            writer.WriteInteger(step);
        WriteNumber(value.Scale);
        WriteText(value.Unit);
        WriteText(value.Spans);
        if (value.Items is not { } items)
            return;

        writer.Write7BitEncodedInt(items.Count);
        foreach (var item in items)
            writer.WriteText(item);

        void WriteText(string? text)
        {
            if (text is not null)
                writer.WriteText(text);
        }

        void WriteNumber(double? number)
        {
            if (number is not null)
                writer.WriteNumber(number.Value);
        }
    }

    public static PredictedValue Read(BlockReader reader)
    {
        var fields = (Fields)reader.Read7BitEncodedInt();
        return new()
        {
            Label = ReadText(Fields.Label),
            Confidence = ReadNumber(Fields.Confidence),
            Probabilities = fields.HasFlag(Fields.Probabilities) ? ReadProbabilities(reader) : null,
            Rest = ReadNumber(Fields.Rest) ?? 0,
            Squares = ReadNumber(Fields.Squares) ?? 0,
            Number = ReadNumber(Fields.Number),
            Flag = fields.HasFlag(Fields.Flag) ? reader.ReadBoolean() : null,
            Lower = ReadNumber(Fields.Lower),
            Upper = ReadNumber(Fields.Upper),
            Step = fields.HasFlag(Fields.Step) ? (int)reader.ReadInteger() : null,
            Scale = ReadNumber(Fields.Scale),
            Unit = ReadText(Fields.Unit),
            Spans = ReadText(Fields.Spans),
            Items = fields.HasFlag(Fields.Items) ? ReadItems(reader) : null,
        };

        string? ReadText(Fields field) => fields.HasFlag(field) ? reader.ReadText() : null;

        double? ReadNumber(Fields field) => fields.HasFlag(field) ? reader.ReadNumber() : null;
    }

    private static Fields FieldsOf(PredictedValue value) =>
        If(value.Label is not null, Fields.Label)
        | If(value.Confidence is not null, Fields.Confidence)
        | If(value.Probabilities is not null, Fields.Probabilities)
        | If(value.Rest != 0, Fields.Rest)
        | If(value.Squares != 0, Fields.Squares)
        | If(value.Number is not null, Fields.Number)
        | If(value.Flag is not null, Fields.Flag)
        | If(value.Lower is not null, Fields.Lower)
        | If(value.Upper is not null, Fields.Upper)
        | If(value.Step is not null, Fields.Step)
        | If(value.Scale is not null, Fields.Scale)
        | If(value.Unit is not null, Fields.Unit)
        | If(value.Spans is not null, Fields.Spans)
        | If(value.Items is not null, Fields.Items);

    private static Fields If(bool isPresent, Fields field) => isPresent ? field : Fields.None;

    private static Dictionary<string, double> ReadProbabilities(BlockReader reader)
    {
        var count = reader.Read7BitEncodedInt();
        Dictionary<string, double> probabilities = new(count);
        for (var i = 0; i < count; i++)
            probabilities[reader.ReadText()] = reader.ReadNumber();
        return probabilities;
    }

    private static string[] ReadItems(BlockReader reader)
    {
        var items = new string[reader.Read7BitEncodedInt()];
        for (var i = 0; i < items.Length; i++)
            items[i] = reader.ReadText();
        return items;
    }
}
