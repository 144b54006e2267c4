namespace OrleansMl.Core.Training.Configuration.Features;

public enum FeatureType
{
    /// <summary>A real number.</summary>
    Number,

    /// <summary>One of a set of values.</summary>
    Category,

    /// <summary>True or false.</summary>
    Binary,

    /// <summary>Pixels.</summary>
    Image,

    /// <summary>A fixed number of reals.</summary>
    Vector,

    /// <summary>A date with an optional time.</summary>
    Date,

    /// <summary>A bag of words.</summary>
    Text,

    /// <summary>Several of a set of values.</summary>
    Tags,

    /// <summary>An ordered category. Outputs only.</summary>
    Ordinal,

    /// <summary>An embedding trained without labels. Outputs only.</summary>
    Representation,

    /// <summary>An array of any rank whose lengths may vary by row. Inputs of imported graphs only.</summary>
    Tensor,

    /// <summary>An imported graph's own loss. Outputs only.</summary>
    Loss,

    /// <summary>The next tokens of a text. Outputs only.</summary>
    CausalLm,

    /// <summary>The labeled spans of a text, such as named entities. Outputs only.</summary>
    TokenClassification,

    /// <summary>The class of each pixel of an image. Outputs only.</summary>
    SemanticSegmentation,

    /// <summary>The relevance of a passage to a query, which a cross-encoder predicts. Outputs only.</summary>
    Reranking,

    /// <summary>The text whose embedding should be closest to the input's. Outputs only.</summary>
    TextEmbedding,

    /// <summary>The relevance of a row among those of its query. Outputs only.</summary>
    Ranking,

    /// <summary>The future values of time series. Outputs only.</summary>
    Forecast,

    /// <summary>How unusual a row is, learned without labels. Outputs only.</summary>
    Anomaly,

    /// <summary>The items that a user takes next. Outputs only.</summary>
    Recommendation,
}
