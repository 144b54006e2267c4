using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>What one tensor of a batch is made of: an image, a category, or features side by side in floats.</summary>
internal abstract record FeatureColumn
{
    private protected FeatureColumn() { }

    /// <summary>The column's rows.</summary>
    public IRowStore Store =>
        this switch
        {
            Image image => image.Pixels,
            Category category => category.Index,
            _ => ((Dense)this).Values,
        };

    /// <summary>The same column's rows of two splits.</summary>
    public FeatureColumn Then(FeatureColumn more) =>
        (this, more) switch
        {
            (Image a, Image b) => new Image(a.Transform, a.Pixels.Then(b.Pixels)),
            (Category a, Category b) => new Category(a.Index.Then(b.Index)),
            (Dense a, Dense b) => new Dense(a.Values.Then(b.Values)),
            _ => throw new ArgumentException($"Expected {GetType()}.", nameof(more)),
        };

    /// <summary>The first rows, in the same memory.</summary>
    public FeatureColumn First(int rows) =>
        this switch
        {
            Image image => new Image(image.Transform, image.Pixels.First(rows)),
            Category category => new Category(category.Index.First(rows)),
            _ => new Dense(((Dense)this).Values.First(rows)),
        };

    /// <summary>Copies of some rows.</summary>
    public FeatureColumn Take(int[] rows) =>
        this switch
        {
            Image image => new Image(image.Transform, image.Pixels.Take(rows)),
            Category category => new Category(category.Index.Take(rows)),
            _ => new Dense(((Dense)this).Values.Take(rows)),
        };

    /// <summary>Pixels, as they were imported.</summary>
    public sealed record Image(ImageTransform Transform, RowStore<byte> Pixels) : FeatureColumn;

    /// <summary>Positions in a vocabulary, 0 for unknown or missing.</summary>
    public sealed record Category(RowStore<int> Index) : FeatureColumn;

    /// <summary>Numbers, flags and vectors, filled and scaled.</summary>
    public sealed record Dense(RowStore<float> Values) : FeatureColumn;
}
