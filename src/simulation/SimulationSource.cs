using System.Numerics.Tensors;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Devices;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Simulation;

/// <summary>The raw examples of a simulation, which are read before the job is submitted.</summary>
/// <param name="Columns">The inputs, then the target, then the dataset's other scalar columns, which may be further targets.</param>
/// <param name="Inputs">The number of input columns, which is also the target's position.</param>
/// <param name="Rows">At least one.</param>
/// <param name="Dataset">The version that was read, or null for IDX files.</param>
internal sealed record SimulationSource(
    List<DatasetColumn> Columns,
    int Inputs,
    List<SimulationRow> Rows,
    DatasetVersionId? Dataset
)
{
    /// <summary>Reads a split's labeled rows, and notes how many others it skipped.</summary>
    /// <exception cref="InvalidInputException">A column is missing, or the split has no labeled rows.</exception>
    public static async Task<SimulationSource> ReadAsync(
        SimulationData data,
        DatasetManifest dataset,
        IAsyncEnumerable<DatasetPreviewRow> split,
        Action<string> note
    )
    {
        List<DatasetColumn> columns = [.. data.FindColumns(dataset.Schema)];
        columns.AddRange([
            .. dataset.Schema.Where(column => column.Shape.Count == 0).Except(columns),
        ]);

        var rows = await ReadLabeledAsync(data, dataset.Id, columns, split, note);
        return rows.Count > 0
            ? new SimulationSource(columns, data.Inputs.Count, rows, dataset.Id)
            : throw new InvalidInputException(
                $"dataset {data.Dataset} has no rows with a value for '{data.Target}' in split {data.Split}."
            );
    }

    /// <summary>Returns a value's numbers as a new array, or null if it is text or missing.</summary>
    public static float[]? NumbersOf(object? value) =>
        value switch
        {
            DecodedImage image => Widen(image.Pixels.Span),
            float[] vector => [.. vector],
            bool or long or double => [((IConvertible)value).ToSingle(null)],
            _ => null,
        };

    /// <summary>Returns pixels as an image, or as numbers if their shape is not an image's.</summary>
    public static object ToImage(ReadOnlyMemory<byte> pixels, IReadOnlyList<int> shape) =>
        shape is [_, _] or [_, _, 1 or 3 or 4]
            ? new DecodedImage(pixels, shape[1], shape[0])
            : Widen(pixels.Span);

    public int IndexOf(string name) => Columns.IndexOf(SimulationData.FindColumn(Columns, name));

    /// <summary>Returns a value as a category. Models know booleans by the words that the imported file used.</summary>
    public string TextOf(SimulationRow row, int column) =>
        row.Values[column] is bool flag
            ? CategoryText.Of(Columns[column], flag)
            : $"{row.Values[column] ?? "null"}";

    /// <summary>Returns the input column for each of the model's inputs, or null if their names differ.</summary>
    public int[]? MatchByName(IReadOnlyList<string> names) =>
        Columns.Take(Inputs).Select(column => column.Name).ToHashSet().SetEquals(names)
            ? [.. names.Select(IndexOf)]
            : null;

    /// <summary>Returns the input columns in their own order, with a note.</summary>
    public int[] MatchByPosition(SimulationHost host, IReadOnlyList<string> names)
    {
        if (Dataset is not null && names.Count > 0)
            host.Note(
                $"note: the column names in 'data.inputs' differ from the model's input names, so the columns are matched by position. The model's inputs are, in order: {string.Join(", ", names)}."
            );
        return [.. Enumerable.Range(0, Inputs)];
    }

    private static async Task<List<SimulationRow>> ReadLabeledAsync(
        SimulationData data,
        DatasetVersionId dataset,
        List<DatasetColumn> columns,
        IAsyncEnumerable<DatasetPreviewRow> split,
        Action<string> note
    )
    {
        List<SimulationRow> rows = [];
        var skipped = 0;
        await foreach (var row in split)
        {
            object?[] values = [.. columns.Select(column => Read(row.Values[column.Name], column))];
            if (values[data.Inputs.Count] is null)
            {
                skipped++;
                continue;
            }

            rows.Add(new SimulationRow(rows.Count + skipped, values));
            if (rows.Count == data.Most)
                break;
        }

        if (skipped > 0)
            note(
                $"note: skipped {skipped:N0} row(s) of {dataset} without a value for '{data.Target}'."
            );
        return rows;
    }

    private static object? Read(JsonElement value, DatasetColumn column) =>
        column.Kind switch
        {
            _ when value.ValueKind is JsonValueKind.Null => null,
            ColumnKind.Vector => value.EnumerateArray().Select(item => item.GetSingle()).ToArray(),
            ColumnKind.Image => ToImage(
                value
                    .EnumerateArray()
                    .SelectMany(line => line.EnumerateArray())
                    .SelectMany(pixel => pixel.EnumerateArray())
                    .Select(item => item.GetByte())
                    .ToArray(),
                column.Shape
            ),
            _ => Example.FromJson(value),
        };

    private static float[] Widen(ReadOnlySpan<byte> pixels)
    {
        var values = new float[pixels.Length];
        TensorPrimitives.ConvertTruncating<byte, float>(pixels, values);
        return values;
    }
}
