using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;

namespace OrleansMl.Gateway.Tests.Federated;

internal static class Offers
{
    /// <summary>A round that opened as the clock began, and ends long after the test.</summary>
    public static OfferShare Of(
        string job,
        int round,
        ArtifactId weights,
        long bytes,
        int share = 10,
        int? oldest = null
    ) =>
        new()
        {
            Share = share,
            Offer = new RoundOffer
            {
                Oldest = oldest ?? round,
                Population = 1000,
                PeriodSeconds = 60,
                DeadlineSeconds = 600,
                Round = new RoundPlan
                {
                    Job = job,
                    Round = round,
                    Base = weights,
                    BaseBytes = bytes,
                    Layout = weights,
                    Leaves = 1,
                    Size = share,
                    Target = share,
                    Quorum = 1,
                    OpenedAt = DateTimeOffset.UnixEpoch,
                    Deadline = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero),
                    Plan = new DevicePlan
                    {
                        Revision = 3,
                        Model = new DevicePlanModel
                        {
                            Tensors = [new DeviceTensor { Name = "w", Shape = [2, 3] }],
                        },
                        Work = new DeviceWork
                        {
                            Epochs = 1,
                            Batch = 32,
                            LearningRate = 0.1,
                            MaxExamples = 100,
                        },
                    },
                },
            },
        };
}
