using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>The forward function of a layer.</summary>
internal delegate torch.Tensor LayerStep(torch.Tensor x, bool training);
