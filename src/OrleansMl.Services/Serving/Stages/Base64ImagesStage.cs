using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>Decodes the image files that a request has as text.</summary>
internal sealed class Base64ImagesStage(ModelSignature signature) : IRequestStage
{
    public ValueTask<PreparedCall> PrepareAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    ) =>
        new(
            call with
            {
                Request = Base64Images.Decode(call.Route.Version, signature, call.Request),
            }
        );
}
