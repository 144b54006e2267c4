using OrleansMl.Core.Training.Architectures.Layers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Receives the output of an activation layer, N×W or N×C×H×W. It must not change or keep the tensor.</summary>
internal delegate void ActivationObserver(string layer, ActivationKind kind, torch.Tensor output);
