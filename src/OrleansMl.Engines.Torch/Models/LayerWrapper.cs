using OrleansMl.Core.Training.Architectures.Layers;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Returns the step to run in place of a layer's own.</summary>
internal delegate LayerStep LayerWrapper(string name, Layer layer, LayerStep step);
