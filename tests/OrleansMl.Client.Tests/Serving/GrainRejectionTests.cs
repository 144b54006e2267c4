using System.Net;
using System.Reflection;
using Orleans;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Tests.Serving;

public sealed class GrainRejectionTests
{
    [Fact]
    public async Task A_rejected_token_is_reported_as_forbidden_and_not_retried()
    {
        var grain = new RejectingGrain(new AccessRefusedException("may not"));

        var error = await RejectedAsync(grain);

        Assert.Equal((HttpStatusCode.Forbidden, "forbidden"), (error.Status, error.Code));
        Assert.Equal("may not", error.Message);
        Assert.Equal(1, grain.Calls);
    }

    [Fact]
    public async Task A_gateway_that_issues_no_token_is_reported_with_its_own_error()
    {
        var rejection = new OrleansMlException(
            HttpStatusCode.Unauthorized,
            "unauthorized",
            "The key is not known here."
        );

        Assert.Same(rejection, await RejectedAsync(new RejectingGrain(rejection)));
    }

    private static async Task<OrleansMlException> RejectedAsync(RejectingGrain grain)
    {
        var factory = DispatchProxy.Create<IGrainFactory, OneGrainFactory>();
        ((OneGrainFactory)factory).Grain = grain;
        using var client = InferenceClient.OverGrains(factory);
        return await Assert.ThrowsAsync<OrleansMlException>(() =>
            client.InferAsync(
                "m",
                new InferenceRequest { Inputs = [] },
                cancellationToken: TestContext.Current.CancellationToken
            )
        );
    }

    private sealed class RejectingGrain(Exception rejection) : IModelInferenceGrain
    {
        public int Calls { get; private set; }

        public Task<InferenceResponse> InferAsync(
            string reference,
            string? key,
            InferenceRequest request,
            CancellationToken cancellationToken
        )
        {
            Calls++;
            throw rejection;
        }

        public Task<ModelDescription> DescribeAsync(
            string reference,
            CancellationToken cancellationToken
        ) => throw rejection;
    }
}
