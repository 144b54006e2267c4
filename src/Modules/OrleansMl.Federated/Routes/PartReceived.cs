using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("The acknowledgment of a partial update.")]
internal sealed record PartReceived(
    [property: Description("The number of bytes received so far.")] long Received
);
