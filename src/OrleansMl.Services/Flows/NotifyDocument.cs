using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;

namespace OrleansMl.Services.Flows;

/// <summary>Whom a flow tells what.</summary>
public sealed record NotifyDocument
{
    /// <summary>Where it goes.</summary>
    [Key("The webhook URL; it must begin with one of OrleansMl:Flows:NotifyUrls.")]
    [Text("a URL", 2_000, "^https?://")]
    public required string Url { get; init; }

    /// <summary>What is told.</summary>
    [Key("The notification's content, as JSON.", Unset = "the run's id")]
    [Form(typeof(StepInputRule), "anything")]
    public StepInput? Tell { get; init; }
}
