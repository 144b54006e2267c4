using OrleansMl.Core.Training.Architectures;
using TorchSharp;
using static TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>
/// The NT-Xent contrastive loss (Chen et al. 2020): compares each row's two augmented views with each other and with all other views by cosine
/// similarity. Tensors are 2N×W: all first views, then all second views.
/// </summary>
internal static class ContrastiveLoss
{
    /// <summary>Returns the mean cross-entropy of identifying each view's partner, as a scalar.</summary>
    public static torch.Tensor Of(HeadPlan head, torch.Tensor output) =>
        cross_entropy(
            CosineSimilarities(output).div(head.Temperature ?? 1),
            PartnerIndices(output)
        );

    /// <summary>Counts rows whose views are each other's nearest neighbors. A one-way match counts as half.</summary>
    public static double Matched(torch.Tensor output)
    {
        using var scope = torch.NewDisposeScope();
        return CosineSimilarities(output).argmax(1).eq(PartnerIndices(output)).sum().item<long>()
            / 2.0;
    }

    /// <summary>Returns the 2N×2N cosine similarities with the diagonal masked.</summary>
    private static torch.Tensor CosineSimilarities(torch.Tensor output)
    {
        var directions = normalize(output, 2, 1);
        var likeness = directions.mm(directions.t());
        return likeness.masked_fill(
            torch.eye(output.shape[0], dtype: torch.ScalarType.Bool, device: output.device),
            float.NegativeInfinity
        );
    }

    /// <summary>Returns the index of each view's partner.</summary>
    private static torch.Tensor PartnerIndices(torch.Tensor output)
    {
        var rows = output.shape[0] / 2;
        return torch.arange(2 * rows, device: output.device).add(rows).remainder(2 * rows);
    }
}
