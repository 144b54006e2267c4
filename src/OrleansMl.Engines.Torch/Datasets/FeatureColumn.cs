using System.Runtime.InteropServices;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>The data behind one tensor of a batch: an image, a category or concatenated float features.</summary>
internal abstract record FeatureColumn
{
    private protected FeatureColumn() { }

    /// <summary>The column's rows.</summary>
    public IRowStore Store =>
        this switch
        {
            Image image => image.Rows,
            Category category => category.Index,
            Sparse sparse => sparse.Values,
            _ => ((Dense)this).Values,
        };

    /// <summary>Returns a row as it is stored.</summary>
    public ReadOnlySpan<byte> BytesOf(int row) =>
        this switch
        {
            Image image => image.Rows[row],
            Category category => MemoryMarshal.AsBytes(category.Index[row]),
            Sparse sparse => MemoryMarshal.AsBytes(sparse.Values[row]),
            _ => MemoryMarshal.AsBytes(((Dense)this).Values[row]),
        };

    /// <summary>Concatenates this column's rows from two splits.</summary>
    public FeatureColumn Concat(FeatureColumn more) =>
        (this, more) switch
        {
            (Image a, Image b) => a with { Rows = a.Rows.Concat(b.Rows) },
            (Category a, Category b) => new Category(a.Index.Concat(b.Index)),
            (Sparse a, Sparse b) => new Sparse(a.Values.Concat(b.Values)),
            (Dense a, Dense b) => new Dense(a.Values.Concat(b.Values)),
            _ => throw new ArgumentException($"Expected {GetType()}.", nameof(more)),
        };

    /// <summary>Returns a view of the first rows.</summary>
    public FeatureColumn First(int rows) =>
        this switch
        {
            Image image => image with { Rows = image.Rows.First(rows) },
            Category category => new Category(category.Index.First(rows)),
            Sparse sparse => new Sparse(sparse.Values.First(rows)),
            _ => new Dense(((Dense)this).Values.First(rows)),
        };

    /// <summary>Copies the given rows.</summary>
    public FeatureColumn Take(int[] rows) =>
        this switch
        {
            Image image => image with { Rows = image.Rows.Take(rows) },
            Category category => new Category(category.Index.Take(rows)),
            Sparse sparse => new Sparse(sparse.Values.Take(rows)),
            _ => new Dense(((Dense)this).Values.Take(rows)),
        };

    /// <summary>Images of one size.</summary>
    /// <param name="Transform">Their size and scaling.</param>
    /// <param name="Rows">Each row's pixels, or their offset in <paramref name="Decoded"/>.</param>
    /// <param name="Decoded">The file that holds the pixels; null if the rows do.</param>
    public sealed record Image(
        ImageTransform Transform,
        RowStore<byte> Rows,
        DecodedImages? Decoded = null
    ) : FeatureColumn
    {
        /// <summary>The bytes of one image.</summary>
        public int Length => Transform.Height * Transform.Width * Transform.Channels;

        /// <summary>Returns a row's pixels, which are valid until the next call.</summary>
        public ReadOnlySpan<byte> Pixels(int row) =>
            Decoded is null ? Rows[row] : Decoded.Read(BitConverter.ToInt64(Rows[row]), Length);

        /// <summary>Fills a row with pixels of its size.</summary>
        public void Write(int row, ReadOnlySpan<byte> pixels)
        {
            if (Decoded is null)
                pixels.CopyTo(Rows[row]);
            else
                MemoryMarshal.Write(Rows[row], Decoded.Add(pixels));
        }

        /// <summary>Fills a row from a row of a dataset's column.</summary>
        public void Write(int row, ColumnBatch source, int sourceRow, IImageFiles? files)
        {
            if (Transform.Resize is not { } resize)
                source.Pixels.AsSpan(sourceRow * Length, Length).CopyTo(Rows[row]);
            else if (Decoded is null)
                DecodedImages.Decode(files!, source.Texts![sourceRow]!, resize, Rows[row]);
            else
                MemoryMarshal.Write(
                    Rows[row],
                    Decoded.Add(files!, source.Texts![sourceRow]!, resize)
                );
        }
    }

    /// <summary>Positions in a vocabulary, 0 for unknown or missing.</summary>
    public sealed record Category(RowStore<int> Index) : FeatureColumn;

    /// <summary>Numbers, booleans and vectors, imputed and scaled.</summary>
    public sealed record Dense(RowStore<float> Values) : FeatureColumn;

    /// <summary>The same without zeros, for a text with TF-IDF weights and the inputs that share its tensor.</summary>
    public sealed record Sparse(SparseRowStore Values) : FeatureColumn;
}
