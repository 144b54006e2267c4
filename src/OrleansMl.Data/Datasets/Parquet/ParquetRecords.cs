using System.Text.Json;
using System.Text.Json.Nodes;
using Apache.Arrow;
using Apache.Arrow.Ipc;
using Apache.Arrow.Types;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Reads some nested columns of a Parquet file as JSON objects.</summary>
internal static class ParquetRecords
{
    private const int BatchRows = 256;

    /// <param name="leaves">The ordinals of all leaves of the wanted columns.</param>
    public static IEnumerable<JsonElement> Read(string path, int[] leaves)
    {
        using var properties = ParquetSharp.Arrow.ArrowReaderProperties.GetDefault();
        properties.BatchSize = BatchRows;
        using var reading = ParquetLibrary.CreateProperties();
        using var file = new ParquetSharp.Arrow.FileReader(path, reading, properties);
        using var batches = file.GetRecordBatchReader(columns: leaves);

        while (ReadBatch(batches) is { } batch)
        {
            using (batch)
            {
                for (var row = 0; row < batch.Length; row++)
                    yield return JsonSerializer.SerializeToElement(
                        ToObject(batch.Schema.FieldsList, [.. batch.Arrays], row)
                    );
            }
        }
    }

    private static RecordBatch? ReadBatch(IArrowArrayStream batches)
    {
        try
        {
            // The reader completes synchronously.
            return batches.ReadNextRecordBatchAsync().AsTask().GetAwaiter().GetResult();
        }
        catch (Exception error) when (error.GetType() == typeof(Exception))
        {
            // Arrow reports a damaged page with the base type.
            throw new ParquetSharp.ParquetException(nameof(Apache.Arrow), error.Message);
        }
    }

    private static JsonObject ToObject(
        IReadOnlyList<Field> fields,
        IReadOnlyList<IArrowArray> values,
        int row
    ) =>
        new(
            fields
                .Zip(values, (field, array) => KeyValuePair.Create(field.Name, ToJson(array, row)))
                .DistinctBy(member => member.Key)
        );

    private static JsonNode? ToJson(IArrowArray array, int row) =>
        array switch
        {
            _ when array.IsNull(row) => null,
            StringArray strings => strings.GetString(row),
            LargeStringArray strings => strings.GetString(row),
            StringViewArray strings => strings.GetString(row),
            Int64Array integers => integers.GetValue(row),
            Int32Array integers => integers.GetValue(row),
            Int16Array integers => integers.GetValue(row),
            Int8Array integers => integers.GetValue(row),
            UInt32Array integers => integers.GetValue(row),
            DoubleArray numbers when double.IsFinite(numbers.Values[row]) => numbers.GetValue(row),
            BooleanArray flags => flags.GetValue(row),
            StructArray members => ToObject(
                ((StructType)members.Data.DataType).Fields,
                members.Fields,
                row
            ),
            ListArray lists => ToArray(
                lists.Values,
                lists.ValueOffsets[row],
                lists.ValueOffsets[row + 1]
            ),
            LargeListArray lists => ToArray(
                lists.Values,
                (int)lists.ValueOffsets[row],
                (int)lists.ValueOffsets[row + 1]
            ),
            _ => null,
        };

    private static JsonArray ToArray(IArrowArray values, int start, int end) =>
        new([.. Enumerable.Range(start, end - start).Select(item => ToJson(values, item))]);
}
