using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>
/// The single mapping from dataset rows to model inputs. Each input reads the column it was trained on, or the column of the same name. Values
/// are converted according to the signature (<see cref="ModelInput"/>); images and vectors map to inputs with the same element count.
/// </summary>
public sealed class DatasetInputs
{
    private const string ImageAdvice =
        " An image input must be UINT8 or FP32, with the shape [N, height, width, channels] or [N, channels, height, width]. If both orders fit, export the model with a dimension named 'channels'.";

    private const string ParquetAdvice =
        " To score images that are stored inside a Parquet file, import it as a dataset.";

    private const string ImageFileAdvice =
        " To score image files, import the model together with its preprocessing.";

    // An encoder needs milliseconds per row, and online requests wait while a call runs.
    private const int MaxImageRows = 16;
    private const int MaxTextRows = 64;
    private const int MaxImageBytes = 16 << 20;

    private readonly InputColumn[] _columns;
    private readonly ModelSignature _signature;

    private DatasetInputs(ModelSignature signature, InputColumn[] columns)
    {
        _signature = signature;
        _columns = columns;
        Columns = [.. columns.Select(column => column.Column)];
    }

    /// <summary>The columns to read, in the order of the inputs that they fill.</summary>
    public IReadOnlyList<DatasetColumn> Columns { get; }

    /// <summary>Whether an input reads a column of image files.</summary>
    public bool ReadsImageFiles => Columns.Any(column => column.Kind is ColumnKind.ImageFile);

    /// <summary>The model's signature, with the columns that were matched to its inputs.</summary>
    internal ModelSignature Signature => _signature;

    /// <summary>How columns were matched to an imported model's inputs; null: all by their exact names.</summary>
    public string? Note { get; private init; }

    /// <summary>The model's own signature, if the table lacks inputs that were added to it; otherwise null.</summary>
    private ModelSignature? Complete { get; init; }

    /// <summary>Finds each input's column.</summary>
    /// <exception cref="InvalidInputException">A column is missing or incompatible with its input; the message names both.</exception>
    public static DatasetInputs Of(ModelSignature signature, IReadOnlyList<DatasetColumn> schema) =>
        Of(signature, new RowSource("the dataset", schema), (_, column) => column);

    /// <summary>Finds each input's column in a source whose column types can still be chosen to suit the inputs.</summary>
    internal static DatasetInputs Of(
        ModelSignature model,
        RowSource table,
        Func<TensorSignature, DatasetColumn, DatasetColumn> read
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        var present = WithoutAbsent(model, table.Schema);
        var (matched, note) = ImportedColumns.Match(present ?? model, table);
        var signature = PackedInputs.Expand(matched);
        var schema = table.Schema;
        var inputs = ModelInputs.Of(signature);
        var byName = new Dictionary<string, DatasetColumn>(schema.Count);
        foreach (var column in schema)
            byName.TryAdd(column.Name, column);
        var byInputName = inputs.InputOnlyNames.Any(byName.ContainsKey);
        var trained = signature.Inputs.Select(input => input.Column ?? input.Name).ToHashSet();
        var columns = new InputColumn[inputs.Count];
        for (var i = 0; i < columns.Length; i++)
        {
            var input = signature.Inputs[i];
            // The training column comes first, and one input's column never stands in for another input of that name.
            var column = (byInputName ? byName.GetValueOrDefault(input.Name) : null)
                ?? byName.GetValueOrDefault(input.Column ?? input.Name)
                ?? (trained.Contains(input.Name) ? null : byName.GetValueOrDefault(input.Name))
                ?? throw new InvalidInputException(
                    $"The model's input '{input.Name}' has no matching column.{(input.Column is null ? "" : $" In training, the column was named '{input.Column}'.")} The dataset has {Names(schema)}.{(table.IsFile && input.Kind is ColumnKind.ImageFile ? ParquetAdvice : "")}"
                );
            columns[i] = new InputColumn(inputs[i], read(input, column));
            if (!columns[i].Fits())
                throw new InvalidInputException(
                    $"The model's input '{input.Name}' expects {(input.Kind is ColumnKind.Date ? "dates with " : "")}the datatype {input.Datatype} and the shape [{string.Join(", ", input.Shape)}], but column '{column.Name}' ({DatasetSchemas.Describe(column)}) cannot be converted to that type and shape.{AdviceFor(input, column)}"
                );
        }
        return new DatasetInputs(matched, columns)
        {
            Note = note,
            Complete = present is null ? null : model,
        };
    }

    /// <summary>Returns the signature without the added inputs that a table lacks, or null if it lacks none. Older callers never send them.</summary>
    private static ModelSignature? WithoutAbsent(
        ModelSignature model,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        List<TensorSignature> present =
        [
            .. model.Inputs.Where(input =>
                !input.IsAdded
                || schema.Any(column => column.Name == input.Name || column.Name == input.Column)
            ),
        ];
        return present.Count == model.Inputs.Count ? null : model with { Inputs = present };
    }

    private IReadOnlyList<InferenceTensor> AddAbsent(IReadOnlyList<InferenceTensor> tensors) =>
        Complete is null
            ? tensors
            :
            [
                .. OmittedInputs
                    .Fill(Complete, new() { Inputs = tensors })
                    .Inputs.OrderBy(tensor =>
                        Complete.Inputs.TakeWhile(input => input.Name != tensor.Name).Count()
                    ),
            ];

    /// <summary>Splits rows into the parts for one call of the model each, with one shape per tensor column and a bounded size of image files per part.</summary>
    /// <param name="columns">The values of <see cref="Columns"/>.</param>
    /// <param name="rows">The rows' positions in the batch.</param>
    /// <param name="maxRows">The most rows per part. Models with preprocessing get fewer.</param>
    /// <param name="images">The files of the image columns, if there are any.</param>
    public IEnumerable<int[]> Split(
        IReadOnlyList<ColumnBatch> columns,
        int[] rows,
        int maxRows,
        IImageFiles? images = null
    ) =>
        Columns.Any(column => column.Kind is ColumnKind.Tensor)
            ? TensorCells
                .SplitByShape([.. columns.Take(Columns.Count)], rows)
                .SelectMany(part => SplitByLimits(columns, part, maxRows, images))
            : SplitByLimits(columns, rows, maxRows, images);

    private IEnumerable<int[]> SplitByLimits(
        IReadOnlyList<ColumnBatch> columns,
        int[] rows,
        int maxRows,
        IImageFiles? images
    )
    {
        if (_signature.Inputs.Any(input => input.Kind is ColumnKind.ImageFile))
            maxRows = Math.Min(maxRows, MaxImageRows);
        else if (_signature.Inputs.Any(input => input.Preprocessed))
            maxRows = Math.Min(maxRows, MaxTextRows);

        if (images is null || !ReadsImageFiles)
            return rows.Chunk(maxRows);

        var files = Columns
            .Zip(columns)
            .Where(column => column.First.Kind is ColumnKind.ImageFile)
            .Select(column => column.Second.Texts!)
            .ToList();
        return SplitBySize(rows, maxRows, row =>
            files.Sum(keys => keys[row] is { } key ? images.LengthOf(key) : 0L)
        );
    }

    /// <summary>Some rows of a batch as the model's inputs. A value that an input can't take costs its row alone; a missing one is imputed if the signature has a value for it.</summary>
    /// <param name="columns">The values of <see cref="Columns"/>.</param>
    /// <param name="rows">The row indices in the batch.</param>
    /// <param name="images">The files of the image columns, if there are any.</param>
    public InputRows Read(
        IReadOnlyList<ColumnBatch> columns,
        int[] rows,
        IImageFiles? images = null
    ) => Read(columns, rows, images, imputes: true);

    /// <summary>Converts the given rows to input tensors, failing if any row is invalid.</summary>
    /// <param name="columns">The values of <see cref="Columns"/>.</param>
    /// <param name="rows">The row indices in the batch.</param>
    /// <param name="images">The files of the image columns, if there are any.</param>
    /// <exception cref="InvalidInputException">A value is missing, or the input can't take it; the message names column and row.</exception>
    public IReadOnlyList<InferenceTensor> ToTensors(
        IReadOnlyList<ColumnBatch> columns,
        ReadOnlySpan<int> rows,
        IImageFiles? images = null
    )
    {
        var read = Read(columns, rows.ToArray(), images, imputes: false);
        return read.Refused is [var note, ..]
            ? throw new InvalidInputException($"Row {note.Row} of the batch: {note.Text}.")
            : read.Tensors;
    }

    private InputRows Read(
        IReadOnlyList<ColumnBatch> columns,
        int[] rows,
        IImageFiles? images,
        bool imputes
    )
    {
        ArgumentNullException.ThrowIfNull(columns);
        ArgumentNullException.ThrowIfNull(rows);
        var rejected = new List<CellNote>();
        var unseen = new List<CellNote>();
        var imputed = new List<CellNote>();
        var tensors = new InferenceTensor[_columns.Length];
        for (var i = 0; i < tensors.Length; i++)
            tensors[i] = _columns[i]
                .Read(columns[i], rows, rejected, unseen, imputes ? imputed : null, images);
        if (rejected.Count == 0)
            return new InputRows(
                rows,
                AddAbsent(PackedInputs.Pack(_signature, tensors)),
                [],
                unseen
            )
            {
                // Several inputs may read one column.
                Imputed = [.. imputed.DistinctBy(cell => (cell.Row, cell.Column))],
            };

        // Rejections are rare, so simply read the valid rows again.
        var first = rejected.DistinctBy(note => note.Row).OrderBy(note => note.Row).ToList();
        var bad = first.Select(note => note.Row).ToHashSet();
        int[] good = [.. rows.Where(row => !bad.Contains(row))];
        return good.Length == 0
            ? new InputRows([], [], first, [])
            : Read(columns, good, images, imputes) with
            {
                Refused = first,
            };
    }

    private static IEnumerable<int[]> SplitBySize(int[] rows, int maxRows, Func<int, long> sizeOf)
    {
        var first = 0;
        var bytes = 0L;
        for (var i = 0; i < rows.Length; i++)
        {
            var size = sizeOf(rows[i]);
            if (i > first && (i - first == maxRows || bytes + size > MaxImageBytes))
            {
                yield return rows[first..i];
                first = i;
                bytes = 0;
            }
            bytes += size;
        }
        if (first < rows.Length)
            yield return rows[first..];
    }

    private static string AdviceFor(TensorSignature input, DatasetColumn column) =>
        (input.Kind, column.Kind) switch
        {
            (ColumnKind.ImageFile, _) => " The input takes JPEG, PNG or WebP files.",
            (_, ColumnKind.Image) => ImageAdvice,
            (null, ColumnKind.ImageFile) => ImageFileAdvice,
            _ => "",
        };

    private static string Names(IReadOnlyList<DatasetColumn> schema) =>
        string.Join(", ", schema.Select(column => $"'{column.Name}'"));
}
