using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Times;

/// <summary>What a table's author knows about its labels and their arrival.</summary>
public sealed record OutcomesConfig
{
    /// <summary>The column with the time at which each label became known.</summary>
    [Key(
        "The column with the time at which each label became known. It is no input.",
        Unset = "the delays are estimated from the labels that recent rows lack"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? KnownAt { get; init; }

    /// <summary>The age at which a row without a label gets <see cref="Default"/>.</summary>
    [Key(
        "The age at which a row without a label gets 'default'. Ages count back from the table's latest time.",
        Unset = "none"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Wait { get; init; }

    /// <summary>The class or number that applies after <see cref="Wait"/>.</summary>
    [Key("The class or number of a row that has no label after 'wait'.", Unset = "none")]
    [Text("a class or a number", 1_000)]
    public string? Default { get; init; }

    /// <summary>Whether <see cref="Validation.ImplausibleLabels"/> are real.</summary>
    [Key(
        "Learn and score the few numbers of a target that lie absurdly far from all others. By default, their rows are left out."
    )]
    public bool KeepImplausible { get; init; }
}
