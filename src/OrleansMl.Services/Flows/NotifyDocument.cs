using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;

namespace OrleansMl.Services.Flows;

/// <summary>The arguments of a notify step.</summary>
public sealed record NotifyDocument
{
    /// <summary>The webhook URL.</summary>
    [Key(
        "The webhook URL. It must begin with one of the prefixes listed in the option OrleansMl:Flows:NotifyUrls."
    )]
    [Text("a URL", 2_000, "^https?://")]
    public required string Url { get; init; }

    /// <summary>The notification's content.</summary>
    [Key("The notification's content, as JSON.", Unset = "the run's id")]
    [Form(typeof(StepInputRule), "anything")]
    public StepInput? Body { get; init; }
}
