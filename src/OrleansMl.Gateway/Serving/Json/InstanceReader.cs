using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>Parses instances with named inputs, <c>{"instances":[{"age":41}]}</c>, into one tensor per model input, in one pass over the UTF-8 bytes.</summary>
internal static class InstanceReader
{
    public const string Instances = "instances";

    /// <summary>Reads the instances and the optional explanation request.</summary>
    /// <param name="memory">Allocates the tensor buffers.</param>
    /// <param name="names">How errors name the instances; by default as in the body.</param>
    /// <exception cref="InvalidInputException">An instance is invalid; the message gives its location.</exception>
    /// <exception cref="JsonException">The JSON is malformed.</exception>
    public static ParsedInstances Read(
        ReadOnlySpan<byte> utf8,
        ModelSignature signature,
        int maxInstances,
        TensorMemory memory,
        InstanceNames? names = null
    )
    {
        names ??= InstanceNames.Default;
        var cursor = new JsonCursor(utf8, InferenceRequestReader.MaxDepth);
        try
        {
            var columns = PackedInputs.Expand(signature);
            var byColumn = !ReferenceEquals(columns, signature) && NamesColumns(utf8, signature);
            var parsed = Read(
                ref cursor,
                new InstanceTable(
                    ModelInputs.Of(byColumn ? columns : signature),
                    maxInstances,
                    memory,
                    names
                )
            );
            return byColumn
                ? parsed with
                {
                    Inputs = PackedInputs.Pack(signature, parsed.Inputs),
                }
                : parsed;
        }
        catch (JsonException) when (cursor.HasSkipped)
        {
            // The error's position omits skipped bytes. Reparse to get the correct position.
            var reader = NewReader(utf8);
            while (reader.Read()) { }
            throw;
        }
        // Exceeding the instance limit takes precedence over an error in one instance.
        catch (InvalidInputException) when (Count(utf8) is var count && count > maxInstances)
        {
            throw WrongCount(count, maxInstances, names);
        }
    }

    /// <summary>Creates the error for zero or too many instances.</summary>
    public static InvalidInputException WrongCount(
        int count,
        int maxInstances,
        InstanceNames names
    ) => new($"{names.Field}: expected 1 to {maxInstances} examples, got {count}.");

    private static ParsedInstances Read(ref JsonCursor cursor, InstanceTable table)
    {
        IReadOnlyList<InferenceTensor>? inputs = null;
        ExplanationRequest? explain = null;
        if (!cursor.Reader.Read() || cursor.Reader.TokenType != JsonTokenType.StartObject)
            throw Expected();
        while (cursor.Reader.Read() && cursor.Reader.TokenType == JsonTokenType.PropertyName)
        {
            if (cursor.Reader.ValueTextEquals("instances"u8))
            {
                if (inputs is not null)
                    throw new InvalidInputException($"'{Instances}' was given twice.");
                cursor.Reader.Read();
                if (cursor.Reader.TokenType != JsonTokenType.StartArray)
                    throw Expected();
                inputs = table.Read(ref cursor);
            }
            else if (cursor.Reader.ValueTextEquals("parameters"u8))
            {
                explain = ReadParameters(ref cursor.Reader);
            }
            else
            {
                cursor.Reader.Skip();
            }
        }
        // Makes the reader reject trailing content.
        cursor.Reader.Read();
        return new ParsedInstances(inputs ?? throw Expected(), explain, table.Unseen);
    }

    /// <summary>Checks whether the first example names the columns of a packed input, instead of giving the input as an array.</summary>
    private static bool NamesColumns(ReadOnlySpan<byte> utf8, ModelSignature signature)
    {
        var reader = NewReader(utf8);
        reader.Read();
        while (
            reader.Read()
            && reader.TokenType == JsonTokenType.PropertyName
            && !reader.ValueTextEquals("instances"u8)
        )
            reader.Skip();
        if (!reader.Read() || !reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            return false;

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isPacked = false;
            foreach (var input in signature.Inputs)
                isPacked |= input.Columns is not null && reader.ValueTextEquals(input.Name);
            reader.Read();
            if (isPacked && reader.TokenType == JsonTokenType.StartArray)
                return false;
            reader.Skip();
        }
        return true;
    }

    private static ExplanationRequest? ReadParameters(ref Utf8JsonReader reader)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.Null)
            return null;
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new InvalidInputException("Expected 'parameters' in the body to be an object.");
        ExplanationRequest? explain = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("explain"u8))
                explain = ExplainParameter.Read(ref reader);
            else
                reader.Skip();
        }
        return explain;
    }

    private static int Count(ReadOnlySpan<byte> utf8)
    {
        var reader = NewReader(utf8);
        var count = 0;
        while (reader.Read())
        {
            if (reader.CurrentDepth != 1 || reader.TokenType != JsonTokenType.PropertyName)
                continue;
            var isInstances = reader.ValueTextEquals("instances"u8);
            reader.Read();
            if (!isInstances || reader.TokenType != JsonTokenType.StartArray)
            {
                reader.Skip();
                continue;
            }
            for (; reader.Read() && reader.TokenType != JsonTokenType.EndArray; count++)
                reader.Skip();
        }
        return count;
    }

    private static Utf8JsonReader NewReader(ReadOnlySpan<byte> utf8) =>
        new(utf8, new JsonReaderOptions { MaxDepth = InferenceRequestReader.MaxDepth });

    private static InvalidInputException Expected() =>
        new($"Expected the body to be an object with the array '{Instances}'.");
}
