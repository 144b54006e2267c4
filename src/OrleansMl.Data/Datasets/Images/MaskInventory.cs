using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Finds the values of the files that may be segmentation masks, so that training can be planned without reading rows.</summary>
internal sealed class MaskInventory(IReadOnlyList<DatasetColumn> schema)
{
    private const int Upright = 1;
    private const int FirstTransposed = 5;
    private const int MinInstanceCounts = 3;

    private readonly int[] _columns =
    [
        .. schema
            .Index()
            .Where(column => column.Item.Kind is ColumnKind.ImageFile)
            .Select(column => column.Index),
    ];
    private readonly Dictionary<string, byte[]> _masks = [];
    private readonly Dictionary<int, SortedSet<int>> _values = [];
    private readonly Dictionary<int, HashSet<string>> _valueSets = [];
    private readonly Dictionary<int, (byte, byte, byte)> _colors = [];

    /// <summary>The names of the images whose size does not reveal whether a mask follows their EXIF orientation.</summary>
    private readonly Dictionary<string, string> _turned = [];
    private readonly List<string> _doubtful = [];
    private string? _recolored;

    /// <summary>Reads a valid image file.</summary>
    public void AddFile(ReadOnlySpan<byte> file, string hash, string name)
    {
        if (_columns.Length < 2 || _masks.ContainsKey(hash))
            return;

        var header = ImageDecoder.Inspect(file, name);
        var orientation = ImageDecoder.ReadOrientation(file, name);
        if (
            orientation != Upright
            && (orientation < FirstTransposed || header.Height == header.Width)
        )
            _turned[hash] = name;
        if (header.Format != "png" || FindValues(file, name) is not { } values)
            return;

        _masks[hash] = values;
        var palette = MaskFiles.PaletteOf(file);
        foreach (var value in values)
        {
            if (
                palette[Math.Min(palette.Length, 3 * value)..] is [var red, var green, var blue, ..]
                && !_colors.TryAdd(value, (red, green, blue))
                && _colors[value] != (red, green, blue)
            )
                _recolored ??= name;
        }
    }

    /// <summary>Assigns the files of some rows to their columns.</summary>
    public void AddRows(DatasetBatch batch)
    {
        for (var row = 0; _masks.Count > 0 && row < batch.Rows; row++)
        {
            var hashes = Array.ConvertAll(_columns, column =>
                batch.Columns[column].Texts![row] ?? ""
            );
            foreach (var (column, hash) in _columns.Zip(hashes))
            {
                if (!_masks.TryGetValue(hash, out var values))
                    continue;

                _values.TryAdd(column, []);
                _values[column].UnionWith(values.Select(value => (int)value));
                _valueSets.TryAdd(column, []);
                _valueSets[column].Add(Encoding.Latin1.GetString(values));
                if (
                    !_turned.ContainsKey(hash)
                    && Array.Find(hashes, _turned.ContainsKey) is { } image
                )
                    _doubtful.Add(_turned[image]);
            }
        }
    }

    /// <summary>Returns a column with its earlier and its new mask values.</summary>
    public DatasetColumn Describe(DatasetColumn column, int position) =>
        _values.TryGetValue(position, out var values)
            ? column with
            {
                MaskValues = [.. values.Union(column.MaskValues ?? []).Order()],
                Annotations = FindAnnotations(position),
            }
            : column;

    public IEnumerable<string> Notes()
    {
        if (_doubtful.Count > 0)
            yield return $"warning: {Plurals.Count(_doubtful.Count, "image is", "images are")} rotated or mirrored by EXIF, such as {_doubtful[0]}. Masks are matched with the upright image; if they were drawn on the stored pixels, remove the EXIF orientation";
        foreach (var column in _values.Keys)
        {
            if (FindAnnotations(column) is ColumnAnnotations.BlackAndWhite)
                yield return $"white is 1 in some masks of '{schema[column].Name}', as in 1-bit files, and 255 in others; training reads both as the foreground";
            else if (FindAnnotations(column) is ColumnAnnotations.Instances)
                yield return $"the masks of '{schema[column].Name}' appear to number their objects; to train one foreground class, set merge_instances: true on the output feature";
        }

        if (_recolored is not null)
            yield return $"warning: the palette of {_recolored} differs from that of an earlier file. A mask's classes are its palette indices, not its colors";
    }

    /// <summary>Judges the combinations of values that a column's masks have. Earlier rows count as one mask.</summary>
    private string? FindAnnotations(int column)
    {
        var earlier = schema[column];
        List<int[]> masks =
        [
            .. _valueSets[column]
                .Select(set => set.Select(value => (int)value).Where(value => value > 0).ToArray()),
        ];
        if (earlier.Annotations is ColumnAnnotations.BlackAndWhite)
            masks.AddRange([
                [1],
                [byte.MaxValue],
            ]);
        else if (earlier.MaskValues is { } values)
            masks.Add([.. values.Where(value => value > 0)]);

        var largest = masks
            .Select(mask => mask.LastOrDefault())
            .Where(value => value > 0)
            .ToHashSet();
        if (masks.TrueForAll(mask => mask.Length <= 1) && largest.SetEquals([1, byte.MaxValue]))
            return ColumnAnnotations.BlackAndWhite;

        // Among classes, some mask would have a later one without an earlier one.
        var isNumbered =
            largest.Count >= MinInstanceCounts
            || earlier.Annotations is ColumnAnnotations.Instances;
        return isNumbered && masks.TrueForAll(mask => mask.LastOrDefault() == mask.Length)
            ? ColumnAnnotations.Instances
            : null;
    }

    private static byte[]? FindValues(ReadOnlySpan<byte> file, string name)
    {
        try
        {
            return [.. MaskFiles.Decode(file, name).DistinctValues().Select(value => (byte)value)];
        }
        catch (InvalidInputException)
        {
            // Any column may hold photos. Training says why a file is no mask.
            return null;
        }
    }
}
