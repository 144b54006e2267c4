using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>Loads an encoder, whose only output is then its embedding.</summary>
internal delegate IBulkModel EncoderLoader(EncoderFile file, bool onGpu);
