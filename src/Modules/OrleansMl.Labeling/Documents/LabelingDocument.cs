using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Documents;

/// <summary>A labeling as people write it: a dataset, its classes and the functions that vote on its rows.</summary>
public sealed record LabelingDocument
{
    /// <summary>The maximum number of functions.</summary>
    public const int MaxFunctions = 500;

    private static readonly DocumentLimits Limits = new() { MaxDocumentBytes = 256 << 10 };

    /// <summary>The description.</summary>
    [Key("A description, such as instructions for the people who label.", Unset = "none")]
    [Text("a string of 1 to 2000 characters", 2_000)]
    public string Description { get; init; } = "";

    /// <summary>The dataset to label.</summary>
    [Key("The dataset whose rows are labeled.")]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public required DatasetReference Dataset { get; init; }

    /// <summary>The classes.</summary>
    [Key("The classes. Each row belongs to one of them.")]
    [Form(typeof(ScalarListRule), "a class name", 2, 200)]
    public required IReadOnlyList<string> Classes { get; init; }

    /// <summary>The column with labels from people.</summary>
    [Key(
        "A column with labels from people. An empty cell or -1 means that the label is unknown.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? KnownLabels { get; init; }

    /// <summary>The row key.</summary>
    [Key(
        "The columns that identify a row. They are used to carry manual labels over to later versions of the dataset.",
        Unset = "all columns except those that hold labels or votes"
    )]
    [Count(1, 100)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string>? Key { get; init; }

    /// <summary>The default text column.</summary>
    [Key(
        "The text column in which labeling functions look for keywords and regular expressions.",
        Unset = "the dataset's text column, if it has only one"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Text { get; init; }

    /// <summary>The functions.</summary>
    [Key(
        "The labeling functions. Each votes for a class or abstains.",
        Unset = "none: all labels come from people"
    )]
    [Count(0, MaxFunctions)]
    public IReadOnlyList<LabelingFunctionDocument> Functions { get; init; } = [];

    /// <summary>The label model.</summary>
    [Key(
        "The label model that combines the votes. With 'auto', the label model is chosen by cross-validation on the rows that have a known or manual label."
    )]
    [Words("auto", "majority", "generative", "weighted")]
    public string LabelModel { get; init; } = "auto";

    /// <summary>The treatment of rows without a label.</summary>
    [Key(
        "What to do with rows that have no vote and no known or manual label. With 'drop', they are left out. With 'keep', they get an empty label. With 'prior', they get the class probabilities that the label model predicts when all functions abstain. The value 'auto' chooses 'prior' if at least 30 rows outside the test split have a known or manual label. Those labels must cover two or more classes. Otherwise, 'auto' chooses 'drop'."
    )]
    public UnlabeledRows Unlabeled { get; init; }

    /// <summary>The label column.</summary>
    [Key(
        "The name of the label column in the labeled dataset.",
        Unset = "the column named in known_labels if that key is set, otherwise 'label'"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Label { get; init; }

    /// <summary>The labeled dataset.</summary>
    [Key(
        "The output dataset. The labeled rows are saved as its next version.",
        Unset = "NAME-labeled"
    )]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string? Output { get; init; }

    /// <summary>Reads a document; returns false with all errors if it is invalid.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out LabelingDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead<LabelingDocument, LabelingDocument>(
            text,
            Limits,
            Check,
            out document,
            out errors
        );

    /// <summary>Reads a document.</summary>
    /// <exception cref="InvalidInputException">It is invalid.</exception>
    public static LabelingDocument Parse(string text) =>
        TryParse(text, out var document, out var errors)
            ? document
            : throw DocumentError.ToException("labeling", errors);

    /// <summary>Returns the name of the labeled dataset for a labeling's name.</summary>
    public string OutputOf(string labeling) => Output ?? $"{labeling}-labeled";

    /// <summary>Lists the resources that the labeling of this name uses.</summary>
    public IEnumerable<ResourceUse> GetUses(string labeling) =>
        [
            ResourceUse.Store(ResourceKind.Dataset, OutputOf(labeling)),
            ResourceUse.Read(ResourceKind.Dataset, Dataset.Name),
            .. Functions.SelectMany(function => function.GetUses()),
        ];

    private static LabelingDocument Check(LabelingDocument labeling, DocumentParseContext reading)
    {
        if (
            labeling.Classes.CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is
            { } repeated
        )
            reading.ReportKey("classes", $"class '{repeated}' is listed more than once.");
        if (labeling.KnownLabels is { } known && labeling.Key?.Contains(known) == true)
            reading.ReportKey(
                "key",
                $"column '{known}' contains the labels, so it cannot also be part of the row key. Choose other key columns."
            );

        foreach (var (i, function) in labeling.Functions.Index())
            LabelingFunctionRules.Check(function, labeling.Classes, $"functions[{i}]", reading);

        return labeling;
    }
}
