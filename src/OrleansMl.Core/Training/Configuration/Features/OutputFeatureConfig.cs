using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;
using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The configuration of an output feature.</summary>
public sealed record OutputFeatureConfig
{
    private const string Minimized = "The loss function.";

    /// <summary>The type of the target, or the task.</summary>
    [Key(
        "The type of the target. For self-supervised learning on images, use the type 'representation'. 'loss' minimizes the imported graph's output of this name, 'causal_lm' trains a language model on a text column, 'token_classification' learns a column of spans, 'semantic_segmentation' a column of masks, 'reranking' the relevance of a second text to a first, and 'text_embedding' a column of matching texts. 'ranking' orders the rows of each query, 'forecast' continues time series, 'anomaly' finds unusual rows, and 'recommendation' lists the values of an item column that a user takes next."
    )]
    [Words(
        "category",
        "ordinal",
        "tags",
        "binary",
        "number",
        "vector",
        "representation",
        "loss",
        "causal_lm",
        "token_classification",
        "semantic_segmentation",
        "reranking",
        "text_embedding",
        "ranking",
        "forecast",
        "anomaly",
        "recommendation"
    )]
    public required FeatureType Type { get; init; }

    /// <summary>The feature name. It appears in metric names, and promotion rules parse '-' as minus.</summary>
    [Key(
        "The feature's name. The served model's output has the same name. That name is also used as a prefix for the output's weights. With several outputs, metric names start with this name, as in label_accuracy."
    )]
    [Text(
        "a name of 1 to 64 ASCII letters, digits and '_', beginning with a letter or '_' (if the column has another name, write for example { name: groesse, column: Größe })",
        64,
        "^[A-Za-z_][A-Za-z0-9_]*$"
    )]
    public required string Name { get; init; }

    /// <summary>The dataset's column; a representation has none.</summary>
    [Key("The dataset column to predict.", Unset = "the feature's name")]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string Column
    {
        get => field ?? Name;
        init;
    }

    /// <summary>Ordinal: the labels from lowest to highest; empty for integers in numeric order.</summary>
    [Key(
        "The class labels, from lowest to highest.",
        For = "ordinal",
        Unset = "integers in numeric order"
    )]
    [Count(2, 1_000)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string> Order { get; init; } = [];

    /// <summary>A named task's entity types or classes; empty for those in the dataset.</summary>
    [Key(
        "The entity types, or the names of a mask's classes.",
        For = "token_classification semantic_segmentation",
        Unset = "the labels of the column's spans, or the values of its masks"
    )]
    [Count(1, 1_000)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>Semantic segmentation: the mask value of each class; empty to derive them.</summary>
    [Key(
        "The pixel value of each class in masks and predictions, such as [0, 255].",
        For = "semantic_segmentation",
        Unset = "the class indices, or 0 and 255 if the masks have no other values"
    )]
    [Count(2, 255)]
    [Range(0, 255)]
    public IReadOnlyList<int> MaskValues { get; init; } = [];

    /// <summary>Semantic segmentation: the mask value of unlabeled pixels; null for the default.</summary>
    [Key(
        "The mask value of the pixels that the loss and the metrics ignore.",
        For = "semantic_segmentation",
        Unset = "255, unless that is a class"
    )]
    [Range(0, 255)]
    public int? IgnoreIndex { get; init; }

    [Key(
        "Whether every mask value other than 0 is one foreground class, as for masks that number their objects.",
        For = "semantic_segmentation",
        Unset = "only if some black and white masks have 1 for white and others 255"
    )]
    public bool? MergeInstances { get; init; }

    /// <summary>The output's positive weight in the total loss.</summary>
    [Key("Weight of this output's loss in the total loss.")]
    [Range(0, 1_000_000, Above = true)]
    public double Weight { get; init; } = 1;

    /// <summary>The column of row weights; null if all rows count alike.</summary>
    [Key(
        "The column with each row's weight in the loss of trees or a linear model. Predictions do not need it.",
        For = "category ordinal tags binary number",
        Unset = "equal weights"
    )]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string? SampleWeight { get; init; }

    /// <summary>Number: the column that the expected target is proportional to; null for none.</summary>
    [Key(
        "The column that the target is proportional to, such as the years insured. The model learns a rate, and multiplies it by this input. Needs the poisson or tweedie loss.",
        For = "number",
        Unset = "none"
    )]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string? Exposure { get; init; }

    /// <summary>The loss function.</summary>
    [Key(Minimized, For = "category", As = typeof(CategoryLoss))]
    [Key(Minimized, For = "ordinal", As = typeof(CategoryLoss))]
    [Key(Minimized, For = "tags", As = typeof(BinaryLoss))]
    [Key(Minimized, For = "binary", As = typeof(BinaryLoss))]
    [Key(Minimized, For = "number vector", As = typeof(NumberLoss))]
    [Key(Minimized, For = "representation", As = typeof(RepresentationLoss))]
    public LossConfig Loss { get; init; } = new NumberLoss();

    /// <summary>Number: the target scaling. Tags: the tag vocabulary settings.</summary>
    [Key("How the target is scaled.", For = "number vector", As = typeof(TargetPreprocessing))]
    [Key("Which tags are predicted.", For = "tags", As = typeof(TagPreprocessing))]
    public PreprocessingConfig Preprocessing { get; init; } = new();

    /// <summary>The decision threshold of two classes; null: the more probable class is predicted.</summary>
    [Key(
        "The decision threshold for an output with two classes. It is either fixed or tuned. Tuning uses validation rows or out-of-fold predictions.",
        For = "category binary",
        Unset = "0.5; a fine-tuned model inherits the threshold of its start_from version"
    )]
    [Form(typeof(ThresholdRule))]
    public ThresholdConfig? Threshold { get; init; }

    /// <summary>The positive class of a category with two classes; null: it is chosen from the labels and their counts.</summary>
    [Key(
        "The positive class of a binary target. The decision threshold and the metrics precision, recall, f1 and pr_auc refer to this class.",
        For = "category",
        Unset = "the class named true, yes or 1 if there is one; otherwise the rarer class"
    )]
    [Text("a label", 1_000)]
    public string? PositiveClass { get; init; }

    /// <summary>Anomaly: the expected fraction of anomalies.</summary>
    [Key("The fraction of training rows that the threshold flags.", For = "anomaly")]
    [Range(0, 0.5, Above = true)]
    public double Rate { get; init; } = 0.01;

    /// <summary>Ranking: the query column.</summary>
    [Key(
        "The column whose rows are ranked against each other, such as a search or session ID.",
        For = "ranking",
        Unset = "required"
    )]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string? Query { get; init; }

    /// <summary>Recommendation: the user column.</summary>
    [Key(
        "The column that identifies a user or a session.",
        For = "recommendation",
        Unset = "required"
    )]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string? User { get; init; }

    [Key(
        "Whether a list may include items that the user has already taken.",
        For = "recommendation",
        Unset = "true if at least 1% of the events are repeats"
    )]
    public bool? Repeats { get; init; }

    [Key(
        "The rows that count as interest. The others reject their item, as low ratings do, unless they often precede interest, as views do.",
        For = "recommendation",
        Unset = "all rows"
    )]
    public InterestCondition? Interest { get; init; }

    [Key(
        "The topic with new events. They have the dataset's columns, and count in the user's next request.",
        For = "recommendation",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string? Topic { get; init; }

    [Key(
        "The version of the feature view with the users' events.",
        For = "recommendation",
        Unset = "the view MODEL-history, which the run creates"
    )]
    [Text(
        "a feature view and its version, such as shop-history@1",
        ResourceName.MaxLength + 12,
        "^[a-z0-9][a-z0-9._-]{0,99}@[1-9][0-9]{0,8}$"
    )]
    public string? History { get; init; }

    /// <summary>Forecast: the time columns.</summary>
    [Key(
        "The column with each observation's date, period (2024-03, 2024Q1, 202405) or step number, or several columns such as [year, month].",
        For = "forecast",
        Unset = "required"
    )]
    [Form(typeof(TextOrListRule), ConfigTexts.Column, ConfigTexts.ColumnLength, 6)]
    public IReadOnlyList<string> Time { get; init; } = [];

    /// <summary>Forecast: the period over which rows are merged.</summary>
    [Key(
        "The period to sum the rows over: "
            + StepSetting.Expected
            + ". 'duplicates' can merge them in another way.",
        For = "forecast",
        Unset = "the rows' own step"
    )]
    [Text("a period", 50)]
    public string? Step { get; init; }

    /// <summary>Forecast: the zone whose clock the steps follow.</summary>
    [Key(
        "The time zone whose clock the steps follow, such as Europe/Berlin. Times without an offset then count as UTC.",
        For = "forecast",
        Unset = "the imported times' zone for steps of a day or more, otherwise UTC"
    )]
    [Text("an IANA time zone", 64)]
    public string? TimeZone { get; init; }

    /// <summary>Forecast: the columns that identify a series.</summary>
    [Key(
        "The columns that identify a series, such as [store, item].",
        For = "forecast",
        Unset = "all rows form one series"
    )]
    [Count(0, 8)]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public IReadOnlyList<string> Series { get; init; } = [];

    /// <summary>Forecast: the number of steps.</summary>
    [Key(
        "How many steps after a series' last observation can be forecast.",
        For = "forecast",
        Unset = "required"
    )]
    [Range(1, 1_000)]
    public int? Horizon { get; init; }

    /// <summary>Forecast: the covariates.</summary>
    [Key(
        "The columns whose future values are known, such as a planned price. No other column can be an input.",
        For = "forecast",
        Unset = "none"
    )]
    [Count(0, 1_000)]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public IReadOnlyList<string> Known { get; init; } = [];

    /// <summary>Forecast: the seasonal periods; empty to detect them.</summary>
    [Key(
        "The seasonal periods in steps, such as [24, 168]. [1] means no season.",
        For = "forecast",
        Unset = "detected"
    )]
    [Count(1, 2)]
    [Range(1, 20_000)]
    public IReadOnlyList<int> Seasons { get; init; } = [];

    /// <summary>Forecast: the lags of the trees; empty for the default.</summary>
    [Key(
        "The lags that the trees read. A lag after the forecast's origin is moved back by whole seasons.",
        For = "forecast",
        Unset = "the first 8 to 24 steps, and the first 7 seasons"
    )]
    [Count(1, 200)]
    [Range(1, 100_000)]
    public IReadOnlyList<int> Lags { get; init; } = [];

    /// <summary>Forecast: the methods to compare; empty for all.</summary>
    [Key(
        "The methods to compare and combine: seasonal_naive, exponential_smoothing, theta, holt_winters, arima, arma, trees and trees_on_differences.",
        For = "forecast",
        Unset = "all"
    )]
    [Count(1, 8)]
    [Text("a method", 50)]
    public IReadOnlyList<string> Methods { get; init; } = [];

    /// <summary>Forecast: the number of backtest windows; null for the default.</summary>
    [Key(
        "The number of backtest windows of one horizon each, at the end of every series.",
        For = "forecast",
        Unset = "3 to 20, within the last 30% of the series"
    )]
    [Range(1, 100)]
    public int? Backtests { get; init; }

    /// <summary>Forecast: the nominal coverage of the interval.</summary>
    [Key("The fraction of true values that the interval should cover.", For = "forecast")]
    [Range(0.5, 0.99)]
    public double Interval { get; init; } = 0.8;

    /// <summary>Forecast: the meaning of a step without a row; null for the default.</summary>
    [Key(
        "The value of a step without a row. Use 'zero' if the table lists only the steps with sales or events.",
        For = "forecast",
        Unset = "zero if 'step' sums the rows and no column is known; otherwise missing, but many gaps are rejected"
    )]
    public GapValue? Gaps { get; init; }

    /// <summary>Forecast: how rows of one series and time are merged.</summary>
    [Key("How to merge several rows of one series and time.", For = "forecast")]
    public DuplicateRule Duplicates { get; init; }
}
