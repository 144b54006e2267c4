namespace OrleansMl.Contracts.Datasets;

/// <summary>The values of <see cref="DatasetColumn.Annotations"/>.</summary>
public static class ColumnAnnotations
{
    /// <summary>Spans that come from one tag per word, as in a CoNLL file.</summary>
    public const string TaggedWords = "tagged_words";

    /// <summary>Black and white masks, whose foreground is 1 in some files and 255 in others.</summary>
    public const string BlackAndWhite = "black_and_white";

    /// <summary>Masks whose values appear to number the objects of each image.</summary>
    public const string Instances = "instances";
}
