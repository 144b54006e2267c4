"""Trains a small classifier with DistributedDataParallel, and registers it through MLflow.

Locally:       torchrun --nproc-per-node 2 examples/code/ddp_train.py
On a cluster:  oml script run examples/code/ddp_train.py --workers 2
"""

import argparse
import os
from pathlib import Path

import torch
import torch.distributed as dist
from torch import nn
from torch.nn.parallel import DistributedDataParallel

BATCH_SIZE = 32


def make_points(count: int, seed: int) -> tuple[torch.Tensor, torch.Tensor]:
    """Returns random points, labeled 1 inside the unit circle."""
    points = torch.randn(count, 2, generator=torch.Generator().manual_seed(seed))
    return points, (points.norm(dim=1) < 1).long()


def register(network: nn.Module, name: str, folder: Path) -> None:
    import mlflow
    import onnx

    path = folder / "model.onnx"
    torch.onnx.export(
        network,
        (torch.zeros(1, 2),),
        path,
        input_names=["point"],
        output_names=["logits"],
        dynamic_axes={"point": {0: "rows"}, "logits": {0: "rows"}},
        dynamo=False,
    )
    mlflow.onnx.log_model(onnx.load(path), name="model", pip_requirements=[], registered_model_name=name)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--epochs", type=int, default=30)
    parser.add_argument("--model", default="circle")
    options = parser.parse_args()
    checkpoint = Path(os.environ.get("OML_CHECKPOINT_DIR", ".")) / "checkpoint.pt"

    dist.init_process_group("gloo")
    rank, workers = dist.get_rank(), dist.get_world_size()
    torch.manual_seed(0)
    network = nn.Sequential(nn.Linear(2, 32), nn.ReLU(), nn.Linear(32, 2))
    optimizer = torch.optim.Adam(network.parameters(), lr=0.003)

    state = {"epoch": 0, "run": None}
    if checkpoint.exists():
        state = torch.load(checkpoint)
        network.load_state_dict(state["network"])
        optimizer.load_state_dict(state["optimizer"])
        print(f"resuming after epoch {state['epoch']}")

    if rank == 0:
        import mlflow

        mlflow.set_experiment(options.model)
        run = mlflow.start_run(run_id=state["run"])

    model = DistributedDataParallel(network)
    points, labels = make_points(BATCH_SIZE * 100 * workers, seed=1)
    test_points, test_labels = make_points(1000, seed=2)
    for epoch in range(state["epoch"] + 1, options.epochs + 1):
        order = torch.randperm(len(points), generator=torch.Generator().manual_seed(epoch))
        for batch in order[rank::workers].split(BATCH_SIZE):
            optimizer.zero_grad()
            nn.functional.cross_entropy(model(points[batch]), labels[batch]).backward()
            optimizer.step()

        if rank == 0:
            accuracy = (network(test_points).argmax(dim=1) == test_labels).float().mean().item()
            print(f"epoch {epoch}: accuracy {accuracy:.3f}")
            mlflow.log_metric("accuracy", accuracy, step=epoch)

            saved = {"network": network.state_dict(), "optimizer": optimizer.state_dict()}
            torch.save({"epoch": epoch, "run": run.info.run_id, **saved}, checkpoint.with_suffix(".tmp"))
            checkpoint.with_suffix(".tmp").replace(checkpoint)

    dist.destroy_process_group()
    if rank == 0:
        register(network, options.model, Path(os.environ.get("OML_OUTPUT_DIR", ".")))
        mlflow.end_run()


if __name__ == "__main__":
    main()
