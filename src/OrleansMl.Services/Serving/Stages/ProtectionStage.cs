using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>Pseudonymizes or redacts personal data as the version's training data was.</summary>
internal sealed class ProtectionStage(InputProtection protection) : IRequestStage
{
    // Otherwise it protects only kept columns, and their stage knows whether a request has any.
    public bool IsNeeded(InferenceRequest request) => protection.ProtectsInputs;

    public ValueTask<PreparedCall> PrepareAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    ) =>
        new(
            call with
            {
                Request = call.Request with { Inputs = protection.Apply(call.Request.Inputs) },
            }
        );
}
