using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("The response when the previous step is still open.")]
internal sealed record StepPending(
    [property: Description("The delay before polling again; 0 if the server already waited.")]
        double RetryAfterSeconds
);
